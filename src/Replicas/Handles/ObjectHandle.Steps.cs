using Hhs.Actors.Objects;

namespace Hhs.Actors.Node;

// Writes as parts of the caller's step. Source: docs/undo.md.
public sealed partial class ObjectHandle
{
    /// <summary>Makes entries a part of the caller's step that an earlier attempt of the same call has written.</summary>
    internal void AddToStep(IReadOnlyList<ContentHash> entries)
    {
        if (OpenStep.Enter() is not { } step) return;
        step.Add(_host, Root, entries);
        step.Leave();
    }

    private Task<ObjectProtocol.Applied> SendWriteAsync(object message, CancellationToken cancel)
    {
        if (cancel.IsCancellationRequested || OpenStep.Enter() is not { } step) return SendAsync<ObjectProtocol.Applied>(message, cancel);
        // The caller may give up waiting. The step still has to hear what was written.
        return SendInStepAsync(message, step).WaitAsync(cancel);
    }

    private async Task<ObjectProtocol.Applied> SendInStepAsync(object message, OpenStep step)
    {
        Byline Named(Byline? by) => (by ?? new()) with { Name = by?.Name ?? step.Name };
        try
        {
            var applied = await SendAsync<ObjectProtocol.Applied>(message switch
            {
                ObjectProtocol.Apply one => one with { By = Named(one.By) },
                ObjectProtocol.ApplyAll all => all with { By = Named(all.By) },
                _ => message,
            }).ConfigureAwait(false);
            step.Add(_host, Root, applied.Entries);
            return applied;
        }
        catch (HhsException refused)
        {
            step.Add(_host, Root, refused.Written);
            throw;
        }
        finally
        {
            step.Leave();
        }
    }
}
