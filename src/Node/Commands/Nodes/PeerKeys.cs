using Hhs.Actors.Node;
using Hhs.Actors.Private;
using Hhs.Model.Identity;

namespace Hhs.Node.Commands.Nodes;

/// <summary>Validates keys that the user gives to a command as the keys of peers.</summary>
internal static class PeerKeys
{
    /// <summary>Throws if a key belongs to a user, as <c>hhs members</c> shows it. Peers connect with device keys, never with a user's key.</summary>
    public static async Task RejectUserKeysAsync(HhsNode node, IReadOnlyCollection<KeyId> keys)
    {
        foreach (var id in PrivateObjects.In(node.Journal))
        {
            // Include the cards of removed users, because those are the users that get blocked.
            var cards = (await PrivateLog.ReadAsync(await node.OpenAsync(id))).Cards;
            if (cards.GroupBy(card => card.Person.KeyId).FirstOrDefault(group => keys.Contains(group.Key)) is not { } person) continue;
            throw CommandException.BadInput(
                $"{person.Key} is the key of a user, and peers are devices: name {string.Join(", ", person.Select(card => card.Device.KeyId).Distinct())}");
        }
    }
}
