using Hhs.Actors.Attachments;
using Hhs.Actors.Audiences;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Parts;
using Hhs.Actors.PeerExchange;
using Hhs.Actors.Private;

namespace Hhs.Actors.LocalDevice;

// Deleting objects. Source: docs/deleting.md.
internal sealed partial class Device
{
    /// <summary>The login's check of what would be lost with an object, such as rejected writes. Null on a device without a login.</summary>
    public Func<ContentHash, Task<string?>>? LoginLossAsync { get; set; }

    /// <summary>Deletes an object from this device, with its names and its <see cref="DroppedKeys"/>. An object that is not here is no error.</summary>
    /// <exception cref="HhsException">Another object here is judged by it, or the store cannot be written.</exception>
    public async Task DropAsync(ContentHash id, CancellationToken cancel = default)
    {
        _host.ThrowIfStopped();
        bool isPrivate = false;
        await _host.WithStoreAsync(() =>
        {
            if (NeededBy(id, cancel) is { } other)
                throw HhsException.Invalid($"object {id} holds the permissions of object {other}, which is here: delete that one first");
            isPrivate = PrivateObjects.Is(Journal, id);
        }, cancel).ConfigureAwait(false);
        await InTurnAsync(() => DeleteAsync(id), cancel).ConfigureAwait(false);
        if (isPrivate) await Keeper.LeaveAsync(id).ConfigureAwait(false);
    }

    /// <summary>The same, if connected peers show all its changes and attachments now.</summary>
    /// <exception cref="HhsException">This may be the last copy of something.</exception>
    public async Task DropIfSyncedAsync(ContentHash id, CancellationToken cancel = default)
    {
        if (await LossByDropAsync(id, cancel).ConfigureAwait(false) is { } loss) throw HhsException.Invalid(loss);
        if (LoginLossAsync is { } check && await check(id).WaitAsync(cancel).ConfigureAwait(false) is { } unsaved) throw HhsException.Invalid(unsaved);
        await DropAsync(id, cancel).ConfigureAwait(false);
    }

    /// <summary>See <see cref="LastCopy.LossAsync"/>.</summary>
    public async Task<string?> LossByDropAsync(ContentHash id, CancellationToken cancel)
    {
        _host.ThrowIfStopped();
        if (!Journal.Contains(id, id) && new StoredPart(Journal, id).Head is null) return null;
        bool isConnected = await _host.IsConnectedAsync().ConfigureAwait(false);
        return await LastCopy.LossAsync(new(_setup.Objects, id), Kept, isConnected, cancel).ConfigureAwait(false);
    }

    private async Task<bool> DeleteAsync(ContentHash id)
    {
        // Names go first: a name without its object would fetch it again.
        List<string> given = [.. _names.All.Where(name => name.Id == id).Select(name => name.Name)];
        await _host.WithStoreAsync(() => given.ForEach(_names.Take)).ConfigureAwait(false);
        Entrance.End(id);
        try
        {
            await _host.DeleteAsync(id).ConfigureAwait(false);
        }
        catch (HhsException)
        {
            await _host.WithStoreAsync(() => given.ForEach(name => _names.Give(name, id))).ConfigureAwait(false);
            throw;
        }
        await _host.WithStoreAsync(() =>
        {
            var seeds = LocalNames.OfSeeds(Journal);
            foreach (var (seed, _) in seeds.All.Where(seed => seed.Id == id)) seeds.Take(seed);
            new StoredAcquaintances(Journal).Forget(id);
            DroppedKeys.ForgetAfterEntries(Journal, id);
        }).ConfigureAwait(false);
        return true;
    }

    // It would be fetched again for that one.
    private ContentHash? NeededBy(ContentHash id, CancellationToken cancel)
    {
        if (Dependents.FirstOf(id, Journal, cancel) is { } judged) return judged;
        foreach (var (other, text) in Journal.SettingsById(StoreKeys.Audience))
        {
            if (Audience.Read(text.Span) is not Audience.Holders(var caps, _) || caps != id) continue;
            if (other != id && Journal.Contains(other, other)) return other;
        }
        return null;
    }
}
