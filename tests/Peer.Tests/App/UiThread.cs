using System.Collections.Concurrent;

namespace Hhs.Peer.Tests.App;

/// <summary>The one thread of a window.</summary>
internal sealed class UiThread : SynchronizationContext
{
    private readonly BlockingCollection<Action> _work = [];

    /// <summary>Runs a test there.</summary>
    public static Task RunAsync(Func<Task> test)
    {
        var (context, done) = (new UiThread(), new TaskCompletionSource<Task>(TaskCreationOptions.RunContinuationsAsynchronously));
        context.Post(_ => test().ContinueWith(done.SetResult, TaskScheduler.Default), null);
        new Thread(() =>
        {
            SetSynchronizationContext(context);
            while (!done.Task.IsCompleted) if (context._work.TryTake(out var next, 50)) next();
        }) { IsBackground = true }.Start();
        return done.Task.Unwrap();
    }

    public override void Post(SendOrPostCallback d, object? state) => _work.Add(() => d(state));
}
