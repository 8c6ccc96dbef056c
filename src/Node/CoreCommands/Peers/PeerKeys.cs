using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>Validates keys that the user gives to a command as the keys of peers.</summary>
internal static class PeerKeys
{
    /// <summary>
    /// Throws if one of the keys identifies a user (a person, as <c>hhs members</c> shows) and not a device.
    /// Peers connect with their device keys, so a user's key would never match a peer.
    /// </summary>
    public static async Task RejectUserKeysAsync(HhsNode node, IReadOnlyCollection<KeyId> keys)
    {
        foreach (var id in PrivateObjects.In(node.Journal))
        {
            // Each card links a user's key to one device key. Include the cards of removed users, because 'hhs block' is typically used on them.
            var cards = (await PrivateLog.ReadAsync(await node.OpenAsync(id))).Cards;
            if (cards.GroupBy(card => card.Person.KeyId).FirstOrDefault(group => keys.Contains(group.Key)) is not { } person) continue;
            throw CommandException.BadInput(
                $"{person.Key} is the key of a user, and peers are devices: name {string.Join(", ", person.Select(card => card.Device.KeyId).Distinct())}");
        }
    }
}
