using Hhs.Model.Dag;
using Hhs.Model.Json;
using static Hhs.Peer.Calls.PageCall;

namespace Hhs.Peer.Calls;

/// <summary>Calls that take writes back: undo, revert, restore. Each answers the entries that it wrote.</summary>
internal static class PatchCalls
{
    public static readonly IReadOnlyList<PageCall> All =
        [Once("object.undo", StepCalls.UndoAsync), Once("object.revert", RevertAsync), Once("object.restore", RestoreAsync)];

    private static async Task<Literal> RevertAsync(Call call)
    {
        var handle = await call.ObjectAsync().ConfigureAwait(false);
        return Told.List((await handle.RevertAsync(VersionIn(call, "version"), VersionIn(call, "before")).ConfigureAwait(false)).Select(Told.Of));
    }

    private static async Task<Literal> RestoreAsync(Call call)
    {
        var handle = await call.ObjectAsync().ConfigureAwait(false);
        return Told.List((await handle.RestoreAsync(VersionIn(call, "version")).ConfigureAwait(false)).Select(Told.Of));
    }

    private static Position VersionIn(Call call, string name) => call.Version(name) ?? throw Call.Wrong(name, "is missing");
}
