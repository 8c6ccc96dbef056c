using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Hhs.Actors.Node;
using Hhs.Model;

namespace Hhs.Sql.Kept;

/// <summary>Programs that hear live what becomes of edits.</summary>
internal sealed class EditListeners
{
    private readonly ConcurrentDictionary<Channel<TableEdit>, bool> _all = new();

    /// <summary>Tells all of them; waits for none.</summary>
    public void Tell(IReadOnlyList<TableEdit> edits)
    {
        foreach (var (listener, _) in _all)
        {
            if (listener.Reader.Count > WaitingMax) listener.Writer.TryComplete(new HhsException(new(RejectCode.OverLimit, TooSlow)));
            foreach (var edit in edits) listener.Writer.TryWrite(edit);
        }
    }

    /// <summary>What is told from now on, and not only from the first look at it, until the tables end.</summary>
    public IAsyncEnumerable<TableEdit> Listen(CancellationToken end, CancellationToken cancel)
    {
        var told = Channel.CreateUnbounded<TableEdit>();   // Tell counts
        _all.TryAdd(told, true);
        return ReadAsync(told, end, cancel);
    }

    private async IAsyncEnumerable<TableEdit> ReadAsync(Channel<TableEdit> told, CancellationToken end, [EnumeratorCancellation] CancellationToken cancel)
    {
        using var ending = end.Register(() => told.Writer.TryComplete());
        try
        {
            await foreach (var edit in told.Reader.ReadAllAsync(cancel).ConfigureAwait(false)) yield return edit;
        }
        finally
        {
            _all.TryRemove(told, out _);
            told.Writer.TryComplete();   // whoever reads it again is not left waiting
        }
    }

    private const int WaitingMax = 100_000;
    private const string TooSlow = "more than 100,000 edits wait to be reported: hhs_refused has the last ones that were refused";
}
