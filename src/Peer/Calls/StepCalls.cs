using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Peer.Calls;

/// <summary>Steps of a page's undo. The page keeps them (undo.js), so they outlast the tab that has the store.</summary>
internal static class StepCalls
{
    /// <summary>Does a call; answers its <c>answer</c>, and in <c>wrote</c> those of its entries that can be undone.</summary>
    public static async Task<Literal> AsStepAsync(Func<Task<Literal>> call)
    {
        var step = new OpenStep(null);
        var answer = await step.RunAsync(call).ConfigureAwait(false);
        var parts = await step.UndoableAsync().ConfigureAwait(false);
        return Literal.Map.Of(("answer", answer), ("wrote", Told.List(parts.SelectMany(part => part.Entries).Select(Told.Of))));
    }

    /// <summary>Takes back <c>entries</c>; answers in <c>written</c> the entries that this wrote.</summary>
    /// <remarks>With <c>isRepeated</c> it first looks for an earlier attempt, by its <c>stamp</c>: a counter would take the step back twice.</remarks>
    public static async Task<Literal> UndoAsync(Call call)
    {
        var root = (await call.ObjectAsync().ConfigureAwait(false)).RootHandle;
        ContentHash[] entries = [.. call.Texts("entries").Select(Call.Parse)];
        string? mark = call.TextOrNothing("stamp");
        IReadOnlyList<ContentHash> written = [];
        if (call.Flag("isRepeated")) written = await root.AskAsync<ContentHash[]>(new Marked(call.Text("stamp"), entries)).ConfigureAwait(false);
        if (written.Count == 0) written = await root.ApplyAllAsync([new PatchMessages.Undo(entries)], new Byline(Mark: mark)).ConfigureAwait(false);
        return Literal.Map.Of(("written", Told.List(written.Select(Told.Of))));
    }

    // The entries with a mark that came after some others.
    private sealed record Marked(string Mark, IReadOnlyList<ContentHash> After) : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            var log = target.Scope.Log;
            int first = 1 + After.Select(hash => log.TryIndex(hash, out int entry) ? entry : 0).DefaultIfEmpty().Max();
            return Enumerable.Range(first, log.Count - first).Where(entry => target.Scope.StampOf(entry)?.Mark == Mark).Select(log.HashOf).ToArray();
        }
    }
}
