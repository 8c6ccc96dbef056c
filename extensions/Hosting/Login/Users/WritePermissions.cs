using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>The replicated write permissions of one collection, which every replica enforces. Each change can be repeated.</summary>
internal sealed class WritePermissions(ILoginHost host, string name, ContentHash collection, ContentHash permissions)
{
    /// <summary>True if the collection is a space, which holds its own permissions.</summary>
    public bool IsSpace => permissions == collection;

    private ObjectSummary? Prefetched { get; init; }

    /// <summary>Finds the permissions, without loading them. Returns null if the collection does not exist, or was made without permissions.</summary>
    /// <exception cref="HhsException">A deletion or a forgetting has dropped the object. Call it inside <see cref="RetryIfReplacedAsync"/>.</exception>
    public static WritePermissions? Find(ILoginHost host, string name, ServedCollection collection, Dictionary<ContentHash, ObjectSummary>? summaries = null)
    {
        if (collection is not { Id: { } id, Permissions: { } permissions }) return null;
        bool isStored = summaries?.ContainsKey(id) == true || host.Journal.TryGetSummary(id, out _);
        if (isStored) return new(host, name, id, permissions) { Prefetched = summaries?.GetValueOrDefault(permissions) };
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

    public async Task<bool> IsRetiredAsync(KeyId writer) =>
        MayHaveRevoke(writer) && await AskAsync(permissions, new WriterMessages.IsRetired(writer)).ConfigureAwait(false);

    /// <summary>Signs a grant that the device keeps until its first write. It reads and writes nothing.</summary>
    public DeferredGrant SignGrant(PublicKey writer) => DeferredGrant.Sign(TermsFor(writer), host.Identity);

    /// <summary>Writes a grant into the logs.</summary>
    public async Task GrantAsync(PublicKey writer)
    {
        if (!await HasAsync(writer.KeyId).ConfigureAwait(false))
        {
            IObjectCommand[] grant = [new CapabilityMessages.AddIdentity(writer), new CapabilityMessages.Grant(writer.KeyId, WriterMessages.Permission)];
            var handle = await host.OpenAsync(permissions).ConfigureAwait(false);
            await handle.ApplyAllAsync(grant).ConfigureAwait(false);
        }
        await AdvanceUntilAsync(new WriterMessages.MayWrite(writer.KeyId)).ConfigureAwait(false);
    }

    /// <summary>Appends a key's deferred grant to the permissions, before the key is revoked.</summary>
    /// <remarks>A revoke that is concurrent with the grant would also void the writes that the server saves until the revoke is applied.</remarks>
    public async Task AppendDeferredGrantAsync(PublicKey writer)
    {
        if (await IsRetiredAsync(writer.KeyId).ConfigureAwait(false)) return;
        var entries = SignGrant(writer).ToEntries(TermsFor(writer), host.Identity.KeyId);
        var handle = await host.OpenAsync(permissions).ConfigureAwait(false);
        await handle.SendAsync<ObjectProtocol.Applied>(new ObjectProtocol.Take([entries.Identity, entries.Grant])).ConfigureAwait(false);
    }

    /// <summary>Revokes a key, and waits until the collection applies that.</summary>
    /// <remarks>A key that cannot write now needs the revoke too, because a device can still upload a deferred grant, or one that a restore has lost.</remarks>
    public async Task RevokeAsync(KeyId writer)
    {
        var isRetired = new WriterMessages.IsRetired(writer);
        if (!await AskAsync(permissions, isRetired).ConfigureAwait(false))
        {
            var handle = await host.OpenAsync(permissions).ConfigureAwait(false);
            await handle.ApplyAsync(new CapabilityMessages.Revoke(writer, WriterMessages.Permission)).ConfigureAwait(false);
        }
        await AdvanceUntilAsync(isRetired).ConfigureAwait(false);
    }

    private Task<bool> HasAsync(KeyId writer) => AskAsync(permissions, new CapabilityMessages.HasCapability(writer, WriterMessages.Permission));

    private GrantTerms TermsFor(PublicKey writer) => new(collection, host.RegistrationOf(name)!.TypeId, permissions, writer, WriterMessages.Permission);

    // Reading a small log from the store costs less than loading its object. A large one belongs to a shared collection, which stays loaded.
    private bool MayHaveRevoke(KeyId writer)
    {
        if (IsSpace) return true;
        var summary = Prefetched ?? (host.Journal.TryGetSummary(permissions, out var stored) ? stored : null);
        if (summary is null || summary.EntryCount > ReadEntriesMax) return true;
        if (summary.EntryCount == 1) return false;
        var keys = new TagCode.KeyPool();
        var tags = host.Journal.ReadIndex(permissions).Select(entry => ReplicaStorage.DecodeTags(permissions, entry.Header, entry.Tags, keys));
        return tags.Any(ofEntry => WriterMessages.IsRevokeOf(writer, ofEntry));
    }

    private async Task<bool> AskAsync(ContentHash id, IObjectQuery query) =>
        await (await host.OpenAsync(id).ConfigureAwait(false)).AskAsync<bool>(query).ConfigureAwait(false);

    // Waits until the collection reflects that a key has gained or lost the write permission.
    // Permissions are stored in a separate object. In a cluster, the node that runs the collection may receive the change a moment later.
    private async Task AdvanceUntilAsync(IObjectQuery query)
    {
        var handle = await host.OpenAsync(collection).ConfigureAwait(false);
        for (int tries = 0; !await handle.AskAsync<bool>(query).ConfigureAwait(false); tries++)
        {
            if (tries == TriesMax) throw new HhsException(new(RejectCode.TimedOut, $"the new permissions have not reached object {collection}"));
            await host.DelayAsync(TimeSpan.FromMilliseconds(50 * tries * tries)).ConfigureAwait(false);
            await handle.AdvanceReferenceAsync().ConfigureAwait(false);
        }
    }

    private const int TriesMax = 8, ReadEntriesMax = 32;
}
