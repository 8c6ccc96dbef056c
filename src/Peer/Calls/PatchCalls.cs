using static Hhs.Peer.PageCall;

namespace Hhs.Peer;

/// <summary>Handles the calls that a web page makes to undo, revert or restore changes. Each call returns the ids of the log entries that it wrote.</summary>
internal static class PatchCalls
{
    public static readonly IReadOnlyList<PageCall> All =
        [Once("object.undo", StepCalls.UndoAsync), Once("object.revert", RevertAsync), Once("object.restore", RestoreAsync)];

    private static async Task<Literal> RevertAsync(CallArguments call)
    {
        var handle = await call.GetObjectAsync().ConfigureAwait(false);
        return CallResults.List((await handle.RevertAsync(call.RequiredVersion("version"), call.RequiredVersion("before")).ConfigureAwait(false))
            .Select(CallResults.Of));
    }

    private static async Task<Literal> RestoreAsync(CallArguments call)
    {
        var handle = await call.GetObjectAsync().ConfigureAwait(false);
        return CallResults.List((await handle.RestoreAsync(call.RequiredVersion("version")).ConfigureAwait(false)).Select(CallResults.Of));
    }
}
