using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Actors.Settings;
using Hhs.Model.Identity;
using Hhs.Model.Types;

namespace Hhs.Actors.Node;

/// <summary>Appoints the sealer of a space with rules, with the key of an owner's recovery phrase.</summary>
/// <param name="host">The node or browser tab.</param>
/// <param name="space">The space.</param>
internal sealed class SealerAppointment(IPersonHost host, ObjectHandle space)
{
    /// <summary>Writes the appointment without syncing first, and returns its entry.</summary>
    /// <param name="phraseKey">The key of the phrase, or null for the phrase that is stored on this device.</param>
    /// <param name="device">The new sealer, or null for this device.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<ContentHash> WriteAsync(SecretKey? phraseKey, KeyId? device, CancellationToken cancel) => host.EnterStoreAsync(() =>
    {
        var owner = phraseKey ?? new DeviceUser(host.Journal, host.Identity).Secret
            ?? throw HhsException.Invalid("the recovery phrase is not stored on this device: pass an owner's phrase to appoint a sealer");
        var appoint = new SealMessages.Appoint(device?.ToString() ?? "") { By = new(owner) };
        return space.Host.Runtime.IsCluster ? WriteToCopyAsync(appoint) : space.RootHandle.ApplyAsync(appoint, cancel);
    });

    // The space may run on another node, and the phrase never leaves this process. So only the signed entries are passed on.
    private async Task<ContentHash> WriteToCopyAsync(SealMessages.Appoint appoint)
    {
        var payloads = new PayloadStore(space.Root, host.Journal, CacheBytes);
        var replica = ReplicaStorage.Load(space.Root, host.Journal, payloads, TypeRegistry.BuiltIn, NoForeignObjects.Instance, SystemRandom.Instance);
        var copy = new LocalObject(replica, payloads) { ReadsUnstored = true, DecryptionKey = host.Identity };
        int stored = copy.Count;
        var written = copy.Write([appoint], host.Identity);
        if (written.Refused is { } refused) throw new HhsException(refused.Why);
        await host.ImportAsync(space.Root, copy.ReadLog(new(stored, written.Admitted.Count)).Entries).ConfigureAwait(false);
        return written.Last;
    }

    private const int CacheBytes = 1 << 20;
}
