using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Sends the writes of a handle, and records their entries in the caller's undo step if there is one.</summary>
/// <remarks>Source: docs/data/history.md#undo.</remarks>
internal static class StepRecorder
{
    /// <summary>Sends a write. Inside an undo step, also records its entries, even if the write fails halfway.</summary>
    public static Task<ObjectProtocol.Applied> SendWriteAsync(ObjectHandle handle, object message, CancellationToken cancel)
    {
        if (handle.Submission is { } submission) message = WithByline(message, by => by with { Submission = submission });
        if (cancel.IsCancellationRequested || ActiveUndoStep.Enter() is not { } step)
            return handle.SendAsync<ObjectProtocol.Applied>(message, cancel);
        // Cancellation ends only the caller's wait. The write itself continues, so that the undo step still records the entries that it wrote.
        return SendInStepAsync(handle, message, step).WaitAsync(cancel);
    }

    /// <summary>
    /// Adds already written entries to the caller's undo step, if there is one. A retried call uses this for the entries that its earlier attempt wrote.
    /// </summary>
    public static void AddToStep(ObjectHandle handle, IReadOnlyList<ContentHash> entries)
    {
        if (ActiveUndoStep.Enter() is not { } step) return;
        step.Add(handle.Host, handle.Root, entries);
        step.Leave();
    }

    private static async Task<ObjectProtocol.Applied> SendInStepAsync(ObjectHandle handle, object message, ActiveUndoStep step)
    {
        try
        {
            var named = WithByline(message, by => by with { Name = by.Name ?? step.Name });
            var applied = await handle.SendAsync<ObjectProtocol.Applied>(named).ConfigureAwait(false);
            step.Add(handle.Host, handle.Root, applied.Entries);
            return applied;
        }
        catch (HhsException refused)
        {
            step.Add(handle.Host, handle.Root, refused.Written);
            throw;
        }
        finally
        {
            step.Leave();
        }
    }

    private static object WithByline(object message, Func<Byline, Byline> change) => message switch
    {
        ObjectProtocol.Apply one => one with { By = change(one.By ?? new()) },
        ObjectProtocol.ApplyAll all => all with { By = change(all.By ?? new()) },
        _ => message,
    };
}
