using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Hosting;

/// <summary>The replicated write permissions of one collection, which every replica enforces. Each change can be repeated.</summary>
internal sealed class WritePermissions(ILoginHost host, ContentHash collection, CapabilitiesHandle permissions)
{
    /// <summary>Opens the permissions. Returns null if the collection does not exist, or was made without permissions.</summary>
    /// <exception cref="HhsException">A deletion or a forgetting has dropped the object. Call it inside <see cref="RetryIfReplacedAsync"/>.</exception>
    public static async Task<WritePermissions?> OpenAsync(ILoginHost host, ServedCollection collection)
    {
        if (collection is not { Id: { } id, Permissions: { } permissions }) return null;
        if (host.Journal.Contains(id, id)) return new(host, id, new(await host.OpenAsync(permissions).ConfigureAwait(false)));
        return FrozenObjects.Contains(host.Journal, id) ? throw new HhsException(FrozenObjects.Refusal) : null;
    }

    /// <summary>Runs work on a collection, and repeats it if a deletion or a forgetting has frozen the collection's object meanwhile.</summary>
    public static async Task RetryIfReplacedAsync(Func<Task> work)
    {
        for (int tries = 1; ; tries++)
        {
            try
            {
                await work().ConfigureAwait(false);
                return;
            }
            catch (HhsException refused) when (refused.Why == FrozenObjects.Refusal && tries < TriesMax)
            {
                // The next try finds the new object by the collection's name.
            }
        }
    }

    public Task<bool> HasAsync(KeyId writer) => permissions.HasAsync(writer, WriterMessages.Permission);

    public async Task<bool> IsRetiredAsync(KeyId writer) =>
        await permissions.Object.AskAsync<bool>(new WriterMessages.IsEnrolled(writer)).ConfigureAwait(false) && !await HasAsync(writer).ConfigureAwait(false);

    public async Task GrantAsync(PublicKey writer)
    {
        if (!await HasAsync(writer.KeyId).ConfigureAwait(false))
        {
            IObjectCommand[] grant = [new CapabilityMessages.AddIdentity(writer), new CapabilityMessages.Grant(writer.KeyId, WriterMessages.Permission)];
            await permissions.Object.ApplyAllAsync(grant).ConfigureAwait(false);
        }
        await AdvanceAsync(writer.KeyId, mayWrite: true).ConfigureAwait(false);
    }

    public async Task RevokeAsync(KeyId writer)
    {
        if (await HasAsync(writer).ConfigureAwait(false)) await permissions.RevokeAsync(writer, WriterMessages.Permission).ConfigureAwait(false);
        await AdvanceAsync(writer, mayWrite: false).ConfigureAwait(false);
    }

    // Waits until the collection reflects that `writer` has gained or lost the write permission.
    // Permissions are stored in a separate object. In a cluster, the node that runs the collection may receive the change a moment later.
    private async Task AdvanceAsync(KeyId writer, bool mayWrite)
    {
        var handle = await host.OpenAsync(collection).ConfigureAwait(false);
        for (int tries = 0; await handle.AskAsync<bool>(new WriterMessages.MayWrite(writer)).ConfigureAwait(false) != mayWrite; tries++)
        {
            if (tries == TriesMax) throw new HhsException(new(RejectCode.TimedOut, $"the new permissions have not reached object {collection}"));
            await host.DelayAsync(TimeSpan.FromMilliseconds(50 * tries * tries)).ConfigureAwait(false);
            await handle.AdvanceReferenceAsync().ConfigureAwait(false);
        }
    }

    private const int TriesMax = 8;
}
