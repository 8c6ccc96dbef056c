using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Runs the call <c>map.transact</c>. Each of its <c>writes</c> has an <c>action</c>, and the arguments of the call with that name.</summary>
internal static class PageTransaction
{
    public static async Task<Literal> RunAsync(CallArguments call)
    {
        var transaction = new MapTransaction();
        foreach (var write in call.List("writes"))
            Add(transaction, new(call.Peer, write as Literal.Map ?? throw CallArguments.InvalidArgument("writes", "is to be an array of objects")));
        await transaction.WriteAsync(await call.GetObjectAsync().ConfigureAwait(false), CancellationToken.None).ConfigureAwait(false);
        return CallResults.Null;
    }

    private static void Add(MapTransaction transaction, CallArguments write)
    {
        var items = new PageItems(write);
        string key = items.ParseKey(), action = write.Text("action");
        var item = action == "remove" ? null : items.ParseItem(key);
        if (action is "put" or "remove") transaction.Add(key, draft => draft.Replace(item));
        else if (action == "update") transaction.Add(key, draft => Update(draft, item!));
        else throw CallArguments.InvalidArgument("action", "is to be put, update or remove");
    }

    private static void Update(DraftItem draft, StoredItem changes)
    {
        var old = draft.Require();
        if (MapCalls.IsNull(old) || MapCalls.IsNull(changes)) draft.Replace(changes);
        else draft.Merge(changes.InOwnSpelling(old));
    }
}
