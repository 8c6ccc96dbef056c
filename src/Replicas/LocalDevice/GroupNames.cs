using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Ruled;

namespace Hhs.Actors.LocalDevice;

/// <summary>Finds or founds the space with rules that a name stands for.</summary>
/// <remarks>
/// An app's earlier steps can leave an object under the name that holds nothing of the user's. Such an object gives way, but is never deleted.
/// <see cref="Device"/> runs one call at a time, and assigns the name to the result.
/// </remarks>
internal sealed class RuledSpaceNames(IDeviceHost host, PersonHome home, InvitationRedeemer entrance)
{
    private readonly LocalNames _names = new(host.Journal);

    /// <summary>Returns the object that keeps the name, or null if the name is free for a space with rules.</summary>
    public async Task<ContentHash?> FindStoredAsync(string name, bool isFounding, IReadOnlyCollection<string> ownerCards)
    {
        await home.PlantedNames.RepairAsync(name).ConfigureAwait(false);
        if (!_names.TryFind(name, out var id)) return null;
        bool isBlank = false;
        await host.WithStoreAsync(() => isBlank = BlankSpace.Is(id, host.Journal, host.Identity.PublicKey)).ConfigureAwait(false);
        if (isBlank) return null;
        if (!isFounding) return id;
        if (await IsRefusedJoinAsync(name, id).ConfigureAwait(false)) return null;
        if (ownerCards.Count > 0 && await IsUnusedWithoutOwnersAsync(id, ownerCards).ConfigureAwait(false)) return null;
        return id;
    }

    /// <summary>Returns the space that has a free name on another of the user's devices, or else a new space.</summary>
    /// <exception cref="HhsException">There is no such space and no payload, or an owner card is invalid.</exception>
    public async Task<ObjectHandle> FetchOrFoundAsync(string name, Literal.Map? create, IReadOnlyCollection<string> ownerCards, CancellationToken cancel)
    {
        bool isReplacing = _names.TryFind(name, out var replaced);
        if (await home.Fetch.FollowNamedAsync(name, except: replaced).ConfigureAwait(false) is { } own) return own;
        if (create is null) throw RuledCalls.NoSpaceError(name);
        if (ownerCards.Count > 0) return await new SharedOwnership(host).CreateUnnamedAsync(create, ownerCards, cancel).ConfigureAwait(false);
        // A cluster would otherwise agree on the object that still has the name.
        if (isReplacing) await host.WithStoreAsync(() => _names.Remove(name), cancel).ConfigureAwait(false);
        return await host.CreateAsync(name, _ => create, null, isPrivate: true, cancel).ConfigureAwait(false);
    }

    /// <summary>Returns the object that has a free name on another of the user's devices, or else the object of a new group.</summary>
    public async Task<ObjectHandle> FetchOrFoundGroupAsync(string name, Func<Literal.Map> create, CancellationToken cancel)
    {
        bool isReplacing = _names.TryFind(name, out var replaced);
        if (await home.Fetch.FollowNamedAsync(name, except: replaced).ConfigureAwait(false) is { } own) return own;
        var payload = create();
        if (isReplacing) await host.WithStoreAsync(() => _names.Remove(name), cancel).ConfigureAwait(false);
        return await host.CreateAsync(name, _ => payload, null, isPrivate: false, cancel).ConfigureAwait(false);
    }

    // After a refusal in the background, the user would take a new space for the joined one. So that name stays, and its calls throw the reason.
    private async Task<bool> IsRefusedJoinAsync(string name, ContentHash id)
    {
        if (entrance.ReportedRefusalFor(id) is not { } refusal) return false;
        var handle = await host.FollowAsync(id).ConfigureAwait(false);
        if (!await new UnusedObjects(host, home).IsStrangerInAsync(id).ConfigureAwait(false)) return false;
        handle.Host.Runtime.Warn($"'{name}' is now a space of your own, because joining has failed: {refusal.Message}");
        return true;
    }

    private async Task<bool> IsUnusedWithoutOwnersAsync(ContentHash id, IReadOnlyCollection<string> ownerCards)
    {
        var record = await home.ReadAsync().ConfigureAwait(false);
        if (await new UnusedObjects(host, home).FindAsync(record, only: id).ConfigureAwait(false) is not [var unused]) return false;
        if (unused.Create.Text("type") != RuledSpaceType.Id) return false;
        return await SharedOwnership.FindMissingOwnerAsync(unused.Name, unused.Handle, ownerCards).ConfigureAwait(false) is not null;
    }
}
