using Hhs.Actors.Node;
using Hhs.Actors.Private;
using Hhs.Model.Identity;

namespace Hhs.Node.Commands.Nodes;

/// <summary>Keys that commands take for those of peers.</summary>
internal static class PeerKeys
{
    /// <summary>Refuses the key of a person, as <c>hhs members</c> shows it: no peer ever connects with that.</summary>
    public static async Task RequireNoPersonAsync(HhsNode node, IReadOnlyCollection<KeyId> keys)
    {
        foreach (var id in PrivateObjects.In(node.Journal))
        {
            // Also the cards of people who were removed: those are the ones that get blocked.
            var cards = (await PrivateLog.ReadAsync(await node.OpenAsync(id))).Cards;
            if (cards.GroupBy(card => card.Person.KeyId).FirstOrDefault(of => keys.Contains(of.Key)) is not { } person) continue;
            throw CommandException.BadInput(
                $"{person.Key} is the key of a user, and peers are devices: name {string.Join(", ", person.Select(card => card.Device.KeyId).Distinct())}");
        }
    }
}
