using System.Security.Cryptography;
using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Tests;

/// <summary>Founds a group of format 1, as an earlier release did. No archive has one whose rules a test can choose.</summary>
internal static class FirstFormatGroup
{
    public static async Task FoundAsync(HhsNode node, string name, string rules, KeyId sealer)
    {
        var journal = node.Device.Host.Journal;
        var (card, owner) = new DeviceUser(journal, node.Identity).GetOrCreate();
        var device = new MemberKeys(journal, node.Identity).Find(card.Device.KeyId)!;
        ReaderCard[] cards = [ReaderCard.Of(card), ReaderCard.OfPhrase(owner)];
        var payload = GroupCreate.PayloadOf(device, cards, sealer, RandomNumberGenerator.GetBytes(32), GroupLimits.FirstFormat);
        await node.Device.OpenGroupAsync(
            name, replacesRefused: false, () => payload, group => group.ApplyAsync(new GroupMessages.Found(rules)), TestContext.Current.CancellationToken);
    }
}
