using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Replicas;
using static Hhs.Peer.PageCall;

namespace Hhs.Peer;

/// <summary>Handles the calls of <c>hhs.maps</c>, which reads all kept maps of a family together. Source: docs/server/many-collections.md.</summary>
internal static class FamilyCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Idempotent("family.open", call => CallResults.DoneAsync(MapsAsync(call))),
        Idempotent("family.find", FindAsync),
    ];

    /// <summary>Streams all items of each map, and then the changed ones.</summary>
    public static async IAsyncEnumerable<Literal> ChangesAsync(CallArguments call, [EnumeratorCancellation] CancellationToken cancel)
    {
        var items = new PageItems(call);
        var delta = items.WithVersions(new MapMessages.ChangesFromStart());
        var watch = new FamilyWatch(call.Peer, call.Text("family"), (_, map, stop) => map.ChangesAsync<IReadOnlyList<StoredItem>>(delta, Position.Empty, stop));
        await foreach (var updates in watch.UpdatesAsync(cancel).ConfigureAwait(false))
            yield return Literal.Map.Of(("updates", CallResults.List(updates.Select(ToJson))));

        Literal ToJson(MapUpdate update) => update.Items is null
            ? Literal.Map.Of(("name", update.Name))
            : Literal.Map.Of(("name", update.Name), ("isFirst", update.IsFirst), ("items", items.ToJson(update.Items)));
    }

    /// <summary>Streams the result of a query. After a change, only the changed map is searched again.</summary>
    public static async IAsyncEnumerable<Literal> ResultsAsync(CallArguments call, [EnumeratorCancellation] CancellationToken cancel)
    {
        var query = await call.Peer.Loop.GetAsync(() => new PageFamilyQuery(call, isLive: true)).ConfigureAwait(false);
        var watch = new FamilyWatch(call.Peer, call.Text("family"), (name, map, stop) => LiveQuery.ResultsAsync(map, query.For(name), stop));
        await foreach (var updates in watch.UpdatesAsync(cancel).ConfigureAwait(false))
        {
            foreach (var update in updates) query.Set(update.Name, update.Items ?? []);
            yield return Literal.Map.Of(("found", query.ToJson()));
        }
    }

    /// <summary>Returns the maps that have arrived.</summary>
    /// <exception cref="HhsException">The family has another kind of collection.</exception>
    public static IReadOnlyList<KeptName> MapsOf(KeptNames names) => names.Ready.FirstOrDefault(name => name.Kind != "map") is { } other
        ? throw HhsException.Invalid($"'{other.Name}' is a {other.Kind} at the server: hhs.maps reads only families of maps")
        : names.Ready;

    private static async Task<IReadOnlyList<KeptName>> MapsAsync(CallArguments call) =>
        MapsOf(await call.Peer.Login.Kept.OpenAsync(call.Text("family"), default).ConfigureAwait(false));

    private static async Task<Literal> FindAsync(CallArguments call)
    {
        var query = new PageFamilyQuery(call, isLive: false);
        var maps = await MapsAsync(call).ConfigureAwait(false);
        // One work item of the loop reads all maps, so no change comes in between.
        return await call.Peer.RunAndCommitAsync(async () =>
        {
            foreach (var map in maps.Where(map => !LoginCalls.IsClosed(call.Peer, map.Id)))
                query.Set(map.Name, (await new ObjectHandle(call.Peer, map.Id).AskAsync<FoundItems>(query.For(map.Name)).ConfigureAwait(false)).Items);
            return query.ToJson();
        }).ConfigureAwait(false);
    }
}
