using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Peer.Calls;

/// <summary>Dispatches the calls from a page by name.</summary>
internal static class CallTable
{
    private static readonly Dictionary<string, PageCall> ByName = ((IEnumerable<PageCall>)
        [.. PeerCalls.All, .. PresenceCalls.All, .. ObjectCalls.All, .. TypeCalls.All, .. MapCalls.All, .. CapabilityCalls.All,
            .. HistoryCalls.All, .. PatchCalls.All, .. PersonCalls.All, .. MemberCalls.All, .. SpaceCalls.All, .. TextCalls.All, .. AttachmentCalls.All,
            .. LoginCalls.All])
        .ToDictionary(call => call.Name, StringComparer.Ordinal);

    /// <summary>All calls that a page can make.</summary>
    public static IReadOnlyCollection<PageCall> All => ByName.Values;

    /// <summary>Runs a call after all earlier calls. A call without a result returns <see cref="ItemJson.Null"/>.</summary>
    /// <exception cref="HhsException">The call is unknown or refused, or its arguments are invalid.</exception>
    public static Task<Literal> DoAsync(LoopPeer peer, string name, Literal.Map arguments) =>
        ByName.TryGetValue(name, out var call) ? peer.InOneGoAsync(() => DoAsync(call, new(peer, arguments)), StampsOf(arguments))
            : throw new HhsException(new(RejectCode.Unsupported, $"there is no call '{Reject.Excerpt(name)}'"));

    private static StampSettings? StampsOf(Literal.Map arguments) =>
        arguments["stamps"] is Literal.Map stamps ? new(stamps.Text("name"), stamps["times"] is not Literal.Boolean { Value: false }) : null;

    private static async Task<Literal> DoAsync(PageCall asked, Call call)
    {
        try
        {
            return await (call.Flag("step") ? StepCalls.AsStepAsync(() => asked.DoAsync(call)) : asked.DoAsync(call)).ConfigureAwait(false);
        }
        catch (HhsException refused) when (call.Has("id") && call.Peer.Device.Entrance.Explain(refused, call.Id("id")) is { } explained)
        {
            throw explained;
        }
    }
}

/// <summary>The definition of one call that a page can make.</summary>
/// <param name="Name">The name that the page sends, such as "map.add".</param>
/// <param name="DoAsync">Runs the call, and returns the result for the page.</param>
/// <param name="IsIdempotent">
/// Whether repeating the call has no further effect. Such a call is sent again if the tab that owned the store closed before it responded.
/// </param>
internal sealed record PageCall(string Name, Func<Call, Task<Literal>> DoAsync, bool IsIdempotent)
{
    public static PageCall Idempotent(string name, Func<Call, Task<Literal>> doAsync) => new(name, doAsync, true);

    public static PageCall Once(string name, Func<Call, Task<Literal>> doAsync) => new(name, doAsync, false);
}
