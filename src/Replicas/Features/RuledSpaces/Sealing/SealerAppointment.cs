using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Actors.Settings;

namespace Hhs.Actors.Node;

/// <summary>Appoints the sealer of a space with rules, with the key of an owner's recovery phrase.</summary>
/// <param name="space">The space.</param>
internal sealed class SealerAppointment(ObjectHandle space)
{
    /// <summary>True to appoint although this device cannot decrypt entries that may be seals. Those seals stop counting.</summary>
    public bool IsForced { get; init; }

    /// <summary>Syncs, writes the appointment, and returns its entry. It warns if no peer takes the appointment.</summary>
    /// <param name="words">The recovery phrase of an owner, or null for the phrase that is stored on this device.</param>
    /// <param name="device">The key id of a device that may write, or null for this device.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The phrase is mistyped or not an owner's, the device may not write, or a seal may be unread.</exception>
    public async Task<ContentHash> RunAsync(string? words, KeyId? device, CancellationToken cancel)
    {
        SecretKey? phraseKey = null;
        if (words is not null && !RecoveryPhraseWords.TryRead(words, out phraseKey, out var why)) throw new HhsException(why);
        await space.WhenHereAsync(cancel).ConfigureAwait(false);
        await Sealing.CatchUpAsync(space, cancel).ConfigureAwait(false);
        var entry = await space.Host.Scope.RunToEndAsync(stop => WriteAsync(phraseKey, device, stop), cancel).ConfigureAwait(false);
        if (!await space.Host.Scope.RunAsync(SendAsync, cancel).ConfigureAwait(false)) space.Host.Runtime.Warn(UnsentWarning);
        return entry;
    }

    /// <summary>Waits a short time until a peer has the appointment, and this device has sealed if it is the sealer. Returns false if no peer has it.</summary>
    public async Task<bool> SendAsync(CancellationToken cancel)
    {
        var wait = new SyncWait(SyncGoal.PeerHasOurs) { Timeout = SendTimeout, TimeoutWithoutPeers = TimeSpan.Zero };
        if (!await wait.WaitAsync(space.RootHandle, cancel).ConfigureAwait(false)) return false;
        for (int poll = 0; poll < SealPollsMax && await space.RootHandle.HasSealBacklogAsync(cancel).ConfigureAwait(false); poll++)
            await Task.Delay(PollInterval, space.Host.Time, cancel).ConfigureAwait(false);
        return true;
    }

    /// <summary>Writes the appointment without syncing first, and returns its entry.</summary>
    /// <param name="phraseKey">The key of the phrase, or null for the phrase that is stored on this device.</param>
    /// <param name="device">The new sealer, or null for this device.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<ContentHash> WriteAsync(SecretKey? phraseKey, KeyId? device, CancellationToken cancel) => Host.EnterStoreAsync(() =>
    {
        var owner = phraseKey ?? new DeviceUser(Host.Journal, Host.Identity).Secret
            ?? throw HhsException.Invalid("the recovery phrase is not stored on this device: pass an owner's phrase to appoint a sealer");
        var appoint = new SealMessages.Appoint(device?.ToString() ?? "") { By = new(owner), ChecksUnreadSeals = !IsForced, LeavesChangesUnsealed = true };
        return space.Host.Runtime.IsCluster ? WriteToCopyAsync(appoint) : space.RootHandle.ApplyAsync(appoint, cancel);
    });

    private IPersonHost Host => space.Host.Notes.Host;

    // The space may run on another node, and the phrase never leaves this process. So only the signed entries are passed on.
    private async Task<ContentHash> WriteToCopyAsync(SealMessages.Appoint appoint)
    {
        var payloads = new PayloadStore(space.Root, Host.Journal, CacheBytes);
        var replica = ReplicaStorage.Load(space.Root, Host.Journal, payloads, TypeRegistry.BuiltIn, NoForeignObjects.Instance, SystemRandom.Instance);
        var copy = new LocalObject(replica, payloads) { ReadsUnstored = true, DecryptionKey = Host.Identity };
        int stored = copy.Count;
        var written = copy.Write([appoint], Host.Identity);
        if (written.Refused is { } refused) throw new HhsException(refused.Why);
        await Host.ImportAsync(space.Root, copy.ReadLog(new(stored, written.Admitted.Count)).Entries).ConfigureAwait(false);
        return written.Last;
    }

    private string UnsentWarning => $"no peer has the appointment in the space {space.Root} yet. The new sealer seals only after a sync, "
        + "and the seals that this device has missed stop counting";

    private const int CacheBytes = 1 << 20;
    private const int SealPollsMax = 50;
    private static readonly TimeSpan SendTimeout = TimeSpan.FromSeconds(5), PollInterval = TimeSpan.FromMilliseconds(100);
}
