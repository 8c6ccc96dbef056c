using Hhs.Model.Dag;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>An object has more heads than one message holds, so peers announce them in parts.</summary>
public sealed class FrontierPartsTests
{
    private readonly Host _host = new(Wide());

    [Fact]
    public void Heads_stay_confirmed_when_the_peer_announces_the_next_part()
    {
        var peer = _host.Join("relay");

        HearPart(peer, 0);
        HearPart(peer, Part);
        Assert.Equal(Rest, Untaken);

        HearPart(peer, Part + Rest);
        Assert.Equal(0, Untaken);
    }

    [Fact]
    public void A_whole_frontier_replaces_the_earlier_parts()
    {
        var peer = _host.Join("relay");
        HearPart(peer, 0);
        HearPart(peer, Part);

        _host.Hear(peer, MemoryReplica.Fresh().Frontier());

        Assert.Equal(_host.Replica.Frontier.Count, Untaken);
    }

    [Fact]
    public void A_new_peer_gets_a_part_each_second_while_the_repeats_to_another_peer_back_off()
    {
        var old = _host.Join("old");
        _host.Pass(TimeSpan.FromSeconds(70));
        _host.Sent(old);

        var peer = _host.Join("new");
        _host.Pass(TimeSpan.FromSeconds(2));

        var announced = _host.Sent(peer).OfType<SyncMessage.NewFrontier>().SelectMany(part => part.Frontier);
        Assert.Equal(_host.Replica.Frontier.Count, announced.Distinct().Count());
        Assert.Empty(_host.Sent(old));
    }

    private int Untaken => _host.Sync.ProgressAt(_host.Now).Untaken;

    private void HearPart(PeerId peer, int start) =>
        _host.Hear(peer, new SyncMessage.NewFrontier(_host.Replica.Id, Position.Of(_host.Replica.Frontier.Hashes.Slice(start, Part))));

    private static MemoryReplica Wide()
    {
        var replica = MemoryReplica.Fresh();
        for (int i = 0; i < (2 * Part) + Rest; i++) replica.Write($"{i}", [replica.Id]);
        return replica;
    }

    private const int Part = WireLimits.HashesMax, Rest = 100;
}
