using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>
/// A user's devices, as recorded in the home object.
/// It holds a certificate (card) for each added device, and a revocation for each lost one.
/// </summary>
/// <remarks>
/// The cards and revocations are already signed with the recovery phrase, so any of the user's devices can copy them into other objects without the phrase.
/// </remarks>
internal sealed class HomeDevices
{
    private readonly KeyId _person;
    private readonly Dictionary<KeyId, Card> _cards = [];
    private readonly Dictionary<KeyId, DeviceRevocation> _revocations = [];

    /// <summary>Creates an empty list of devices.</summary>
    public HomeDevices()
    {
    }

    /// <summary>Reads the devices from the log of the home object.</summary>
    public HomeDevices(PrivateLog home)
    {
        _person = home.Owners[0];
        foreach (var card in home.Cards.Where(card => card.Person.KeyId == _person)) _cards[card.Device.KeyId] = card;
        foreach (var revocation in home.Revocations.Where(revocation => revocation.Person.KeyId == _person))
            _revocations[KeyId.Parse(revocation.Device)] = revocation;
    }

    /// <summary>
    /// The total number of device certificates and revocations. It grows with each change to the device list, so it serves as a version number.
    /// </summary>
    public int Version => _cards.Count + _revocations.Count;

    /// <summary>All devices, including revoked ones, sorted by key.</summary>
    public IReadOnlyList<KeyId> All => [.. _cards.Keys.Union(_revocations.Keys).Order()];

    /// <summary>The cards of the devices that are not revoked.</summary>
    public IReadOnlyList<Card> Cards => [.. _cards.Values.Where(card => !IsRemoved(card.Device.KeyId))];

    /// <summary>Whether the user has revoked any device.</summary>
    public bool HasRevocations => _revocations.Count > 0;

    /// <summary>Returns whether a device is the user's, or was until its revocation.</summary>
    public bool HasCard(KeyId device) => _cards.ContainsKey(device);

    /// <summary>Returns whether the user has revoked a device.</summary>
    public bool IsRemoved(KeyId device) => _revocations.ContainsKey(device);

    /// <summary>Copies the user's device certificates (cards) and device revocations into a private object that lacks them.</summary>
    /// <param name="obj">The object.</param>
    /// <param name="own">The member keys of this device.</param>
    /// <param name="isHomeBehind">True if the home object is still downloading. A card is then not copied, because its revocation may follow.</param>
    /// <returns>True on success, false if it must be retried later, or null if the user or this device is not a member of the object.</returns>
    public async Task<bool?> CopyIntoAsync(ObjectHandle obj, IReadOnlyList<KeyId> own, bool isHomeBehind = false)
    {
        try
        {
            bool isBehind = await obj.ProgressAsync().ConfigureAwait(false) is { Peers: > 0, IsSynced: false };
            var members = await obj.MembersAsync().ConfigureAwait(false);
            var known = members.FirstOrDefault(one => one.Person == _person)?.Devices;
            bool isMember = members.SelectMany(one => one.Devices).Intersect(own).Any();
            if (known is null) await RevokeAsFormerMemberAsync(obj, All.Except(own)).ConfigureAwait(false);
            if (known is null || !isMember) return isBehind ? false : null;
            // A thief can keep the sync from ending, so a device that still reads is revoked at once.
            await RevokeAsync(obj, known.Except(own)).ConfigureAwait(false);
            if (isBehind || isHomeBehind) return false;
            foreach (var card in Cards.Where(card => !known.Contains(card.Device.KeyId)))
                await TryWriteAsync(obj, new AccessChange.AddDevice(card)).ConfigureAwait(false);
            // The rest are devices whose cards can still arrive, and the earlier keys of this device, if it was lost and added again.
            await RevokeAsync(obj, All.Where(device => device != own[^1])).ConfigureAwait(false);
            return true;
        }
        catch (HhsException)
        {
            return false;
        }
    }

    private async Task RevokeAsync(ObjectHandle obj, IEnumerable<KeyId> devices)
    {
        foreach (var device in devices.Where(IsRemoved)) await TryWriteAsync(obj, new AccessChange.Strikes(_revocations[device])).ConfigureAwait(false);
    }

    private async Task RevokeAsFormerMemberAsync(ObjectHandle obj, IEnumerable<KeyId> devices)
    {
        foreach (var device in devices.Where(IsRemoved))
            await OwnDevices.TryApplyAsync(obj, new FormerMemberRevocation(_revocations[device].Map)).ConfigureAwait(false);
    }

    private static async Task TryWriteAsync(ObjectHandle obj, AccessChange change)
    {
        try
        {
            await obj.ApplyAsync(new MemberMessages.Decide(change)).ConfigureAwait(false);
        }
        // The object has the change already, or another member's conflicting change, which stands.
        catch (HhsException refused) when (refused.Why.Code == RejectCode.InvalidOperation)
        {
        }
    }
}
