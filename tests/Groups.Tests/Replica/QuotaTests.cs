using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Replicas;

namespace Hhs.Groups.Tests.Replica;

public sealed class QuotaTests
{
    [Fact]
    public void A_relay_learns_of_a_removed_guest_but_not_of_a_card_that_was_only_added_and_removed()
    {
        var network = TestNetwork.Started();
        var (ann, eve, stranger) = (network.Ann, network.Join("eve1"), network.AddDevice("sam1"));
        ann.Do(actions => actions.Give(stranger.Person!.Id, Right.Write, stranger.Cards));
        ann.Do(actions => actions.Take([eve.Person!.Id, stranger.Person!.Id], Right.None));

        var result = (GetRemovedDevices.Result)Ask(network.Relay, new GetRemovedDevices([$"{ann.Key}", $"{eve.Key}", $"{stranger.Key}"], null));

        Assert.Equal([$"{eve.Key}"], result.Devices);
        Assert.Equal([$"{ann.Key}"], result.Members);
    }

    [Fact]
    public void A_group_can_count_against_a_member_once_its_payer_is_removed()
    {
        var network = TestNetwork.Started();
        var (ann, bob, eve) = (network.Ann, network.Join("bob1"), network.Join("eve1"));
        Assert.Empty((string[])Ask(network.Relay, new GetPayers($"{eve.Key}")));

        ann.Do(actions => actions.Take(eve.Person!.Id, Right.None));

        Assert.Equal([$"{ann.Key}", $"{bob.Key}"], (string[])Ask(network.Relay, new GetPayers($"{eve.Key}")));
    }

    private static object Ask(TestNode relay, IObjectQuery query)
    {
        List<ObjectEffect> effects = [];
        Assert.True(new QuotaRequests(new(relay.Replica, null!, null!, effects.Add)).TryHandle(new ObjectProtocol.Ask(query), caller: relay));
        return ((ObjectProtocol.Answered)((ObjectEffect.Answer)Assert.Single(effects)).Message).Value;
    }
}
