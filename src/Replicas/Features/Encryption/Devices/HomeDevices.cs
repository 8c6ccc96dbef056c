using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Node;

/// <summary>Devices of a person, as the recovery phrase has said in home: cards of those that came, strikes of lost ones.</summary>
/// <remarks>The phrase has signed both. So any device of the person can bring them into the other objects, as often as it likes.</remarks>
internal sealed class HomeDevices
{
    private readonly KeyId _person;
    private readonly Dictionary<KeyId, Card> _cards = [];
    private readonly Dictionary<KeyId, DeviceRevocation> _strikes = [];

    /// <summary>None.</summary>
    public HomeDevices()
    {
    }

    /// <summary>Those that a home's log names.</summary>
    public HomeDevices(PrivateLog home)
    {
        _person = home.Owners[0];
        foreach (var card in home.Cards.Where(card => card.Person.KeyId == _person)) _cards[card.Device.KeyId] = card;
        foreach (var strike in home.Strikes.Where(strike => strike.Person.KeyId == _person)) _strikes[KeyId.Parse(strike.Device)] = strike;
    }

    /// <summary>How much was said: it only grows.</summary>
    public int Said => _cards.Count + _strikes.Count;

    /// <summary>All devices, also removed ones, in the order of their keys.</summary>
    public IReadOnlyList<KeyId> All => [.. _cards.Keys.Union(_strikes.Keys).Order()];

    /// <summary>Whether the person has removed a device.</summary>
    public bool IsRemoved(KeyId device) => _strikes.ContainsKey(device);

    /// <summary>Says it in another object, too, where that does not know. False if that has to wait for peers, null if this device was not let in.</summary>
    /// <param name="obj">The object.</param>
    /// <param name="own">The member keys of this device.</param>
    public async Task<bool?> BringIntoAsync(ObjectHandle obj, IReadOnlyList<KeyId> own)
    {
        try
        {
            if (await obj.ProgressAsync().ConfigureAwait(false) is { Peers: > 0, IsSynced: false }) return false;
            var members = await obj.MembersAsync().ConfigureAwait(false);
            if (members.FirstOrDefault(one => one.Person == _person)?.Devices is not { } known) return null;
            if (!members.SelectMany(one => one.Devices).Intersect(own).Any()) return null;
            foreach (var card in _cards.Values.Where(card => !IsRemoved(card.Device.KeyId) && !known.Contains(card.Device.KeyId)))
                await SayAsync(obj, new Change.Brings(card)).ConfigureAwait(false);
            // A device that was lost and found removes its former key, and a device that was lost does not remove itself.
            foreach (var (_, strike) in _strikes.Where(one => known.Contains(one.Key) && one.Key != own[^1]))
                await SayAsync(obj, new Change.Strikes(strike)).ConfigureAwait(false);
            return true;
        }
        catch (HhsException)
        {
            return false;
        }
    }

    private static async Task SayAsync(ObjectHandle obj, Change change)
    {
        try
        {
            await obj.ApplyAsync(new MemberMessages.Decide(change)).ConfigureAwait(false);
        }
        catch (HhsException refused) when (refused.Why.Code == RejectCode.InvalidOperation)   // somebody there has decided otherwise, and that holds
        {
        }
    }
}
