using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Node;

/// <summary>A user's devices according to the log of the home object: the cards of added devices, and the revocations of lost ones.</summary>
/// <remarks>The recovery phrase has signed the cards and revocations, so any of the user's devices can copy them into other objects at any time.</remarks>
internal sealed class HomeDevices
{
    private readonly KeyId _person;
    private readonly Dictionary<KeyId, Card> _cards = [];
    private readonly Dictionary<KeyId, DeviceRevocation> _revocations = [];

    /// <summary>Creates an empty list of devices.</summary>
    public HomeDevices()
    {
    }

    /// <summary>Reads the devices from the log of a home object.</summary>
    public HomeDevices(PrivateLog home)
    {
        _person = home.Owners[0];
        foreach (var card in home.Cards.Where(card => card.Person.KeyId == _person)) _cards[card.Device.KeyId] = card;
        foreach (var revocation in home.Revocations.Where(revocation => revocation.Person.KeyId == _person))
            _revocations[KeyId.Parse(revocation.Device)] = revocation;
    }

    /// <summary>Total number of cards and revocations. It never decreases, so it serves as a version number.</summary>
    public int Version => _cards.Count + _revocations.Count;

    /// <summary>All devices, including revoked ones, sorted by key.</summary>
    public IReadOnlyList<KeyId> All => [.. _cards.Keys.Union(_revocations.Keys).Order()];

    /// <summary>Returns whether the user has revoked a device.</summary>
    public bool IsRemoved(KeyId device) => _revocations.ContainsKey(device);

    /// <summary>Copies the cards and revocations into another object that lacks them.</summary>
    /// <param name="obj">The object.</param>
    /// <param name="own">The member keys of this device.</param>
    /// <returns>True on success, false if it must be retried later, or null if the user or this device is not a member of the object.</returns>
    public async Task<bool?> CopyIntoAsync(ObjectHandle obj, IReadOnlyList<KeyId> own)
    {
        try
        {
            if (await obj.ProgressAsync().ConfigureAwait(false) is { Peers: > 0, IsSynced: false }) return false;
            var members = await obj.MembersAsync().ConfigureAwait(false);
            if (members.FirstOrDefault(one => one.Person == _person)?.Devices is not { } known) return null;
            if (!members.SelectMany(one => one.Devices).Intersect(own).Any()) return null;
            foreach (var card in _cards.Values.Where(card => !IsRemoved(card.Device.KeyId) && !known.Contains(card.Device.KeyId)))
                await TryWriteAsync(obj, new Change.AddDevice(card)).ConfigureAwait(false);
            // A device never revokes its current key. But a device that was lost and found again does revoke its former key.
            foreach (var (_, revocation) in _revocations.Where(one => known.Contains(one.Key) && one.Key != own[^1]))
                await TryWriteAsync(obj, new Change.Strikes(revocation)).ConfigureAwait(false);
            return true;
        }
        catch (HhsException)
        {
            return false;
        }
    }

    private static async Task TryWriteAsync(ObjectHandle obj, Change change)
    {
        try
        {
            await obj.ApplyAsync(new MemberMessages.Decide(change)).ConfigureAwait(false);
        }
        // The object's rules refuse the change because of another member's decision, and that decision wins.
        catch (HhsException refused) when (refused.Why.Code == RejectCode.InvalidOperation)
        {
        }
    }
}
