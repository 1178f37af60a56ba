/** The table of all Services. The server filters, sorts and pages it, so the page holds only the rows that it shows. */
import type { VNode } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import { countOf, escapeInvisible, formatCount, NO_ANSWER } from '../format.ts'
import { isFiltered, NO_FILTER, type Route, writeRoute } from '../route.ts'
import { type Choice, PAGE_ROWS, SERVICE_COLUMNS, type ServiceColumn, type ServiceTable } from '../view.ts'
import { useFetched } from './hooks.ts'
import { changeRoute, currentRoute } from './navigation.ts'
import { Pager } from './pager.tsx'
import { Rows, ShareButton } from './parts.tsx'

export function Services({ revision }: { revision: number }): VNode {
  const route = currentRoute()
  const query = writeRoute({ ...route, subject: undefined })
  const { answer: table, isForOtherPath, hasFailed } = useFetched<ServiceTable>(`services?${query}`, revision)
  const container = useRef<HTMLDivElement>(null)
  const isLoaded = table !== undefined
  // Scroll to the table when a link from elsewhere changes its filters, but not while the focus is inside it.
  useEffect(() => {
    const section = container.current?.parentElement
    if (query !== '' && isLoaded && !section?.contains(document.activeElement)) section?.scrollIntoView()
  }, [query, isLoaded])
  const waiting = <p class="soft">{hasFailed ? NO_ANSWER : 'Asking …'}</p>
  if (table === undefined) return waiting
  return (
    <div ref={container} class={table.all > PAGE_ROWS ? 'services paged' : 'services'}>
      <div class="filters">
        <FilterMenu name="namespace" label="Namespace" route={route} choices={table.namespaces} />
        <FilterMenu name="inPool" label="Pool" route={route} choices={table.pools} />
        <FilterMenu name="state" label="State" route={route} choices={table.states} />
        <ShareButton />
        <Pager table={table} turnTo={(page) => changeRoute({ page })} />
      </div>
      {(hasFailed || isForOtherPath) && waiting}
      {isFiltered(route) && !isForOtherPath && (
        <p class="soft">
          {route.text !== '' && `Name or IP: ${escapeInvisible(route.text)}. `}
          {route.port !== '' && `Port: ${escapeInvisible(route.port)}. `}
          The filters leave {formatCount(table.count)} of {countOf(table.all, 'Service')}.{' '}
          <button type="button" onClick={() => changeRoute({ ...NO_FILTER, page: 1 })}>
            Show all
          </button>
        </p>
      )}
      <Rows
        {...table}
        rows={isForOtherPath ? [] : table.rows}
        labels={SERVICE_COLUMNS}
        head={SERVICE_COLUMNS.map((column) => <Heading key={column} column={column} route={route} />)}
      />
    </div>
  )
}

interface FilterMenuProps {
  readonly name: 'namespace' | 'inPool' | 'state'
  readonly label: string
  readonly route: Route
  readonly choices: readonly Choice[]
}

/** A drop-down for one filter. The selected value stays in it even when no Service has that value any more. */
function FilterMenu({ name, label, route, choices }: FilterMenuProps): VNode {
  const selected = route[name]
  const isListed = selected === '' || choices.some(({ value }) => value === selected)
  return (
    <select
      aria-label={label}
      value={selected}
      onChange={({ currentTarget }) => changeRoute({ [name]: currentTarget.value, page: 1 })}
    >
      <option value="">All {label.toLowerCase()}s</option>
      {(isListed ? choices : [{ value: selected, count: 0 }, ...choices]).map(({ value, count }) => (
        <option key={value} value={value}>
          {escapeInvisible(value)} ({formatCount(count)})
        </option>
      ))}
    </select>
  )
}

function Heading({ column, route: { sort, isDescending } }: { column: ServiceColumn; route: Route }): VNode {
  return (
    <th aria-sort={column !== sort ? undefined : isDescending ? 'descending' : 'ascending'}>
      <button
        type="button"
        onClick={() => changeRoute({ sort: column, isDescending: column === sort && !isDescending, page: 1 })}
      >
        {column}
      </button>
    </th>
  )
}
