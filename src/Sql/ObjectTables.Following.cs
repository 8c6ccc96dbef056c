using System.Data.Common;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;

namespace Hhs.Sql;

/// <summary>Watching of the database and the objects: a change of either begins a round.</summary>
public sealed partial class ObjectTables
{
    /// <summary>How long a table that cannot go on is left alone at first.</summary>
    internal TimeSpan ShortestPause { get; set; } = TimeSpan.FromSeconds(1);

    private async Task RunAsync()
    {
        var pause = ShortestPause;
        var nextTry = Task.CompletedTask;
        while (!_end.IsCancellationRequested)
        {
            try
            {
                await _due.WaitAsync(_end.Token).ConfigureAwait(false);
                await Task.Delay(Together, _end.Token).ConfigureAwait(false);   // what comes together is written together
                bool isTried = nextTry.IsCompleted;
                if (await FollowAsync(isTried, _end.Token).ConfigureAwait(false)) pause = ShortestPause;
                else if (isTried)
                {
                    nextTry = LookAfterAsync(pause);   // the others go on meanwhile
                    pause = Longer(pause);
                }
                continue;
            }
            catch (OperationCanceledException) when (_end.IsCancellationRequested)
            {
                return;
            }
            catch (Exception)   // the disk is full, or somebody writes for long: the objects go on, and 'hhs tables' says what it is
            {
            }
            await LookAfterAsync(pause).ConfigureAwait(false);
            pause = Longer(pause);
        }
    }

    private static TimeSpan Longer(TimeSpan pause) => pause < LongestPause ? 2 * pause : pause;

    private async Task LookAfterAsync(TimeSpan pause)
    {
        await PauseAsync(pause).ConfigureAwait(false);
        Look();
    }

    private void EndCommit() => Interlocked.Exchange(ref _nextCommit, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    private async Task WatchAsync()
    {
        while (!_end.IsCancellationRequested)
        {
            try
            {
                await _database.WatchAsync(Look, _end.Token).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is DbException or OperationCanceledException)   // it is gone for a while
            {
                await PauseAsync(ShortestPause).ConfigureAwait(false);
            }
        }
    }

    private Task PauseAsync(TimeSpan pause) => Task.Delay(pause, _end.Token).ContinueWith(static _ => { }, TaskScheduler.Default);

    private async Task WatchAsync(ObjectHandle source)
    {
        while (!_end.IsCancellationRequested)
        {
            try
            {
                // The first change is all that there is, so none is missed before the subscription.
                var changes = source.ChangesAsync<object>(new ObjectMessages.Something(), Position.Empty, _end.Token);
                await foreach (object _ in changes.ConfigureAwait(false)) Look();
                return;   // the node ends
            }
            catch (OperationCanceledException)
            {
            }
            catch (HhsException) when (!IsHere(source.Id))
            {
                Look();
                return;
            }
            catch (HhsException)   // it has moved, or stopped
            {
                await PauseAsync(ShortestPause).ConfigureAwait(false);
                Look();
            }
        }
    }

    private static readonly TimeSpan Together = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);
}
