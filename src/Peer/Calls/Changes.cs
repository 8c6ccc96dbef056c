using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Space;
using Hhs.Model.Types.Text;

namespace Hhs.Peer.Calls;

/// <summary>Converts the changes of an object into the JSON that a page's listener receives.</summary>
internal static class Changes
{
    /// <summary>Returns the changes of an object from now on, in the form that the argument <c>as</c> selects.</summary>
    /// <remarks>With <c>since</c>, the first item is the change since that version. With <c>all</c>, the first item is the current contents.</remarks>
    public static async IAsyncEnumerable<Literal> Of(LoopPeer peer, Literal.Map arguments, [EnumeratorCancellation] CancellationToken cancel)
    {
        var call = new Call(peer, arguments);
        var items = new PageItems(call);
        // Parse the query first, so that an invalid query fails without waiting.
        var find = call.TextOrNothing("as") == "query" ? MapCalls.Find(call, isLive: true) : null;
        var handle = await call.ObjectAsync().ConfigureAwait(false);
        await handle.WhenHereAsync(cancel).ConfigureAwait(false);
        if (call.TextOrNothing("as") == "access")
        {
            await foreach (var status in handle.AccessChangesAsync(cancel).ConfigureAwait(false)) yield return Access(status);
            yield break;
        }
        if (call.TextOrNothing("as") == "sync")
        {
            await foreach (var state in peer.Login.StatesAsync(handle.Root, cancel).ConfigureAwait(false)) yield return LoginCalls.Tell(state);
            yield break;
        }
        if (call.TextOrNothing("as") == "presence")
        {
            await foreach (var news in PresenceCalls.ChangesAsync(call, handle, cancel).ConfigureAwait(false)) yield return news;
            yield break;
        }
        // A private object that cannot be read yet reports its whole contents as one change, once it becomes readable.
        var since = call.Flag("all") ? Position.Empty : call.Version("since");
        if (handle.TypeId == SealedType.Id) since ??= Position.Empty;
        await peer.Device.Entrance.WhenHereAsync(handle, cancel).ConfigureAwait(false);
        if (find is not null)
        {
            await foreach (var found in LiveQuery.AnswersAsync(handle, find, cancel).ConfigureAwait(false))
                yield return Literal.Map.Of(("found", items.Tell(found)));
            yield break;
        }
        IObjectDelta delta = (call.TextOrNothing("as") ?? call.NameOf(handle.TypeId)) switch
        {
            "map" => items.Versioned(new ItemChanges()),
            "set" => new SetMessages.Changes(),
            // This form is for a page that reads everything again. It also reports an empty object, and conflicts.
            "any" => new ObjectMessages.Something(),
            _ => new ObjectMessages.Changes(),
        };
        var changes = since is null ? handle.SubscribeAsync<object>(delta, null, cancel) : handle.ChangesAsync<object>(delta, since, cancel);
        await foreach (object change in changes.ConfigureAwait(false)) yield return Tell(call, change);
    }

    private static Literal Access(ObjectProtocol.Status status) => Literal.Map.Of(
        ("access", ObjectCalls.AccessOf(status)), ("by", Told.OrNothing(status.EndedBy?.ToString())), ("onlyHere", status.OnlyHere));

    /// <summary>Converts one change into JSON for the page.</summary>
    public static Literal Tell(Call call, object change) => change switch
    {
        IReadOnlyList<StoredItem> items => new PageItems(call).Tell(items),
        SetChange set => Literal.Map.Of(("added", Told.List(set.Added)), ("removed", Told.List(set.Removed))),
        TextDelta text => Literal.Map.Of(
            ("version", Told.Version(text.Version!)),
            ("splices", Told.List(text.Splices.Select(s => Splice(s.Index, s.Removed, s.Inserted))))),
        SequenceDelta list => Literal.Map.Of(
            ("version", Told.Version(list.Version!)),
            ("splices", Told.List(list.Splices.Select(s => Splice(s.Index, s.Removed, Told.List(s.Inserted)))))),
        LogDelta log => Literal.Map.Of(
            ("added", Told.List(log.Added.Select(r => (Literal)Literal.Map.Of(("index", r.Index), ("value", r.Record.Value))))),
            ("removed", log.Removed.Count)),
        RecordDelta record => Literal.Map.Of(("fields", Told.Texts(record.Fields)), ("children", Told.List(record.Children.Keys.Select(Told.Of)))),
        SpaceDelta space => Literal.Map.Of(("members", Told.List(space.Members.Select(Told.Of))), ("fates", space.Fates.Count)),
        _ => Literal.Map.Empty,   // This data type has no delta, so the page reads the whole value again.
    };

    private static Literal Splice(int index, int removed, Literal inserted) => Literal.Map.Of(("index", index), ("removed", removed), ("inserted", inserted));

    // Reports the initial change even for an empty map, so that a page that waits for the items does not wait forever.
    private sealed record ItemChanges : IObjectDelta
    {
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after) =>
            new MapMessages.Changes().Between(target, before, after) ?? (before.Tips.Length == 0 ? Array.Empty<StoredItem>() : null);
    }
}
