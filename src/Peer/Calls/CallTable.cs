using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Peer.Calls;

/// <summary>Calls of a page, by name.</summary>
internal static class CallTable
{
    private static readonly Dictionary<string, PageCall> ByName = ((IEnumerable<PageCall>)
        [.. PeerCalls.All, .. PresenceCalls.All, .. ObjectCalls.All, .. TypeCalls.All, .. MapCalls.All, .. CapabilityCalls.All,
            .. HistoryCalls.All, .. PatchCalls.All, .. PersonCalls.All, .. MemberCalls.All, .. SpaceCalls.All, .. TextCalls.All, .. AttachmentCalls.All,
            .. LoginCalls.All])
        .ToDictionary(call => call.Name, StringComparer.Ordinal);

    /// <summary>All calls.</summary>
    public static IReadOnlyCollection<PageCall> All => ByName.Values;

    /// <summary>Does what is asked for, after all that was asked for before; the answer is <see cref="ItemJson.Null"/> where there is nothing to say.</summary>
    /// <exception cref="HhsException">It is refused, makes no sense, or there is no such call.</exception>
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

/// <summary>One call of a page, by name.</summary>
/// <param name="Name">As the page sends it.</param>
/// <param name="DoAsync">Does it, and answers what the page is told.</param>
/// <param name="IsIdempotent">
/// Whether it changes nothing, or the same as before. Such a call is asked again when the tab that had the store has gone without an answer.
/// </param>
internal sealed record PageCall(string Name, Func<Call, Task<Literal>> DoAsync, bool IsIdempotent)
{
    public static PageCall Idempotent(string name, Func<Call, Task<Literal>> doAsync) => new(name, doAsync, true);

    public static PageCall Once(string name, Func<Call, Task<Literal>> doAsync) => new(name, doAsync, false);
}
