# Flags and variables

A flag takes precedence over its variable, and an empty variable counts as not set. In the chart, `controller.extraArgs` and `speaker.extraArgs` set
flags that have no value of their own.

## Flags of both components

{{common flags}}

## Flags of the controller

{{controller flags}}

## Flags of the speaker

{{speaker flags}}

## Flags without effect

MetalLB's manifests can contain these flags and variables. Clarion accepts them, and logs a warning.

{{ignored flags}}
