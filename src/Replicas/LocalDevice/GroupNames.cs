using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>Finds or founds the group that a name stands for.</summary>
/// <remarks>
/// An app's earlier steps can leave an object under the name that holds nothing of the user's. Such an object gives way, but is never deleted.
/// <see cref="Device"/> runs one call at a time, and assigns the name to the result.
/// </remarks>
internal sealed class GroupNames(IDeviceHost host, PersonHome home, InvitationRedeemer entrance)
{
    private readonly LocalNames _names = new(host.Journal);

    /// <summary>Returns the object that keeps the name, or null if the name is free for a group.</summary>
    public async Task<ContentHash?> FindStoredAsync(string name, bool isFounding)
    {
        await home.PlantedNames.RepairAsync(name).ConfigureAwait(false);
        if (!_names.TryFind(name, out var id)) return null;
        bool isBlank = false;
        await host.WithStoreAsync(() => isBlank = BlankSpace.Is(id, host.Journal, host.Identity.PublicKey)).ConfigureAwait(false);
        if (isBlank) return null;
        if (!isFounding) return id;
        return await IsRefusedJoinAsync(name, id).ConfigureAwait(false) ? null : id;
    }

    /// <summary>Returns the object that has a free name on another of the user's devices, or else the object of a new group.</summary>
    public async Task<ObjectHandle> FetchOrFoundAsync(string name, Func<Literal.Map> create, CancellationToken cancel)
    {
        bool isReplacing = _names.TryFind(name, out var replaced);
        if (await home.Fetch.FollowNamedAsync(name, except: replaced).ConfigureAwait(false) is { } own) return own;
        var payload = create();
        if (isReplacing) await host.WithStoreAsync(() => _names.Remove(name), cancel).ConfigureAwait(false);
        return await host.CreateAsync(name, _ => payload, null, isPrivate: false, cancel).ConfigureAwait(false);
    }

    // After a refusal in the background, the user would take a new group for the joined one. So that name stays, and its calls throw the reason.
    private async Task<bool> IsRefusedJoinAsync(string name, ContentHash id)
    {
        if (entrance.ReportedRefusalFor(id) is not { } refusal) return false;
        var handle = await host.FollowAsync(id).ConfigureAwait(false);
        if (!await new UnusedObjects(host, home).IsStrangerInAsync(id).ConfigureAwait(false)) return false;
        handle.Host.Runtime.Warn($"'{name}' is now a space of your own, because joining has failed: {refusal.Message}");
        return true;
    }
}
