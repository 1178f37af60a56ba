# A tag vX.Y.Z pushes the image and the charts to GitHub's registry, and publishes the files of the release. For an image in another
# registry, set the variable IMAGE (REGISTRY/PATH, without a tag) and the secrets REGISTRY_USER and REGISTRY_PASSWORD.
# It first runs `.ci/run --release`. Before you push the tag, see that `npm run test:due` lists no step.
name: release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 150 # Without a cache it first builds Kubernetes and MetalLB.
    env:
      CLARION_SECOND_TRY: fails
    container:
      image: node:24-bookworm
      options: --privileged --init --shm-size=2g --cgroupns=host # Each kubelet gets a cgroup below the host's root.
      volumes:
        - /tmp # containerd cannot put its overlays on the container's own overlay.
        - /lib/modules:/lib/modules:ro
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The tests of upgrades build the last release.
          persist-credentials: false
      - uses: ./.github/actions/set-up
        with:
          cache: release
      - run: .ci/run --release

  build:
    needs: test
    runs-on: ubuntu-24.04
    container: node:24-bookworm # The image gets the C library of the system that builds it.
    permissions:
      contents: read
      packages: write
    env:
      IMAGE: ${{ vars.IMAGE }}
    outputs:
      digest: ${{ steps.push.outputs.digest }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Compare the tag with the version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      - name: Compare the image's Node with the Node project's release
        run: node scripts/image/compare-node.ts https://nodejs.org/dist
      - run: command -v skopeo || (apt-get update && apt-get install -y skopeo)
      - name: Log in to the registries
        run: |
          printenv TOKEN | skopeo login --username "$GITHUB_ACTOR" --password-stdin ghcr.io
          if [ -n "$IMAGE" ] && [ -n "$REGISTRY_USER" ]; then
            printenv REGISTRY_PASSWORD | skopeo login --username "$REGISTRY_USER" --password-stdin "${IMAGE%%/*}"
          fi
        env:
          TOKEN: ${{ github.token }}
          REGISTRY_USER: ${{ secrets.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
      - name: Build and push
        id: push
        run: |
          packages=ghcr.io/$(echo "$GITHUB_REPOSITORY" | tr '[:upper:]' '[:lower:]')
          npm run release -- --arch amd64,arm64 --image "${IMAGE:-$packages}" --push --push-charts "$packages/charts" \
            --url "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/$GITHUB_REF_NAME"
          skopeo inspect --raw "docker://${IMAGE:-$packages}:${GITHUB_REF_NAME#v}" > index.json
          echo "digest=$(skopeo manifest-digest index.json)" >> "$GITHUB_OUTPUT"
      - uses: actions/upload-artifact@v6
        with:
          name: release
          path: release

  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      id-token: write # Only this job may sign, because it runs no code of the project or of its packages.
      attestations: write
    env:
      # GitHub refuses attestations on Enterprise Server, and in private repositories without Enterprise Cloud.
      ATTEST: ${{ vars.ATTEST || (github.server_url == 'https://github.com' && !github.event.repository.private) }}
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: release
      - name: Give the files different names, because a release on GitHub has no folders
        run: |
          mv cli/clarion.yaml cli/krew-clarion.yaml
          for file in npm/*; do mv "$file" "npm/npm-${file#npm/}"; done
          sha256sum ./*/* | sed 's|  .*/|  |' > SHA256SUMS
      - name: Attest the files
        if: env.ATTEST == 'true'
        uses: actions/attest-build-provenance@v3
        with:
          subject-checksums: SHA256SUMS
      - name: Attest the image
        if: env.ATTEST == 'true'
        uses: actions/attest-build-provenance@v3
        with:
          subject-name: clarion # A verifier looks it up by its digest.
          subject-digest: ${{ needs.build.outputs.digest }}
      - name: Write the commands for the release's notes
        run: |
          version=${GITHUB_REF_NAME#v}
          files=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/$GITHUB_REF_NAME
          docs=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/docs
          packages=ghcr.io/$(echo "$GITHUB_REPOSITORY" | tr '[:upper:]' '[:lower:]')
          cat > notes.md <<END
          ## Install

          If the cluster runs MetalLB, [migrate]($docs/from-metallb.md) instead. If it runs Clarion, [upgrade]($docs/upgrade.md).
          Otherwise check the [requirements]($docs/install.md#requirements), and install with kubectl:

              kubectl apply -f $files/clarion.yaml && kubectl -n metallb-system rollout status deployment/controller && kubectl -n metallb-system rollout status daemonset/speaker

          Or with Helm:

              helm install clarion oci://$packages/charts/clarion --version $version --namespace metallb-system --create-namespace --wait

          Then [create a pool]($docs/pools.md#create-a-pool). This installs the command line; on macOS, write darwin-arm64 for linux-amd64:

              mkdir -p ~/.local/clarion && curl -fsSL $files/clarion-$version-linux-amd64.tar.gz | tar -xzf - -C ~/.local/clarion --strip-components=1
              export PATH="\$HOME/.local/clarion/bin:\$PATH"

          Finally, check the installation:

              clarion doctor --wait 5m
          END
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --notes-file notes.md --generate-notes SHA256SUMS ./*/*
        env:
          GH_TOKEN: ${{ github.token }}
