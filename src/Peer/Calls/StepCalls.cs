using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Peer.Calls;

/// <summary>Page calls for undo steps. The page holds the undo stack (undo.js), so the steps outlive the tab that owns the store.</summary>
internal static class StepCalls
{
    /// <summary>Runs a call as one undo step. Returns the call's result in <c>answer</c>, and its undoable entries in <c>wrote</c>.</summary>
    public static async Task<Literal> RunAsStepAsync(Func<Task<Literal>> call)
    {
        var step = new ActiveUndoStep(null);
        var result = await step.RunAsync(call).ConfigureAwait(false);
        var parts = await step.UndoableAsync().ConfigureAwait(false);
        return Literal.Map.Of(("answer", result), ("wrote", CallResults.List(parts.SelectMany(part => part.Entries).Select(CallResults.Of))));
    }

    /// <summary>Undoes the <c>entries</c>, and returns the new entries in <c>written</c>.</summary>
    /// <remarks>
    /// With <c>isRepeated</c>, it first searches for an earlier attempt with the same <c>stamp</c>, because a counter would undo the step twice.
    /// </remarks>
    public static async Task<Literal> UndoAsync(CallArguments call)
    {
        var root = (await call.GetObjectAsync().ConfigureAwait(false)).RootHandle;
        ContentHash[] entries = [.. call.Texts("entries").Select(CallArguments.ParseId)];
        string? mark = call.TextOrNull("stamp");
        IReadOnlyList<ContentHash> written = [];
        if (call.Flag("isRepeated")) written = await root.AskAsync<ContentHash[]>(new EntriesWithMark(call.Text("stamp"), entries)).ConfigureAwait(false);
        if (written.Count == 0) written = await root.ApplyAllAsync([new PatchMessages.Undo(entries)], new Byline(Mark: mark)).ConfigureAwait(false);
        return Literal.Map.Of(("written", CallResults.List(written.Select(CallResults.Of))));
    }

    // Finds the entries that have the mark and follow the given entries in the log.
    private sealed record EntriesWithMark(string Mark, IReadOnlyList<ContentHash> After) : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            var log = target.Scope.Log;
            int first = 1 + After.Select(hash => log.TryIndex(hash, out int entry) ? entry : 0).DefaultIfEmpty().Max();
            return Enumerable.Range(first, log.Count - first).Where(entry => target.Scope.StampOf(entry)?.Mark == Mark).Select(log.HashOf).ToArray();
        }
    }
}
