namespace Hhs.Groups.Tests;

/// <summary>A write's id appears in warnings and logs, so it must not confirm a guess at the text.</summary>
public sealed class WriteIdTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void A_removed_member_cannot_compute_the_id_of_a_write_whose_number_and_text_she_guesses()
    {
        var (ann, eve) = (_network.Ann, _network.Join("eve1"));
        ann.Take("a");
        _network.Settle();
        var earlier = eve.Replica.Parts.Reader.History().Single().Write.Plain;
        ann.Remove(eve);

        var id = ann.Take("b");

        var written = ann.Replica.Parts.Outbox.Find(id)!.Plain;
        var withOwnSecret = PlainWrite.Create(eve.Secret, eve.Replica.Id, written.Number, written.Json);
        Assert.All([earlier.Nonce, withOwnSecret.Nonce], nonce => Assert.NotEqual(id, (written with { Nonce = nonce }).IdIn(eve.Replica.Id)));
    }

    [Fact]
    public void A_write_keeps_its_id_across_a_restart_and_a_new_chapter_and_on_other_devices()
    {
        var bob = _network.Join("bob1");
        _network.Disconnect(bob);
        var id = bob.Take("b");
        _network.Ann.Do(actions => actions.EndChapter());
        bob.Restart();

        _network.Sync(_network.Relay, bob);

        Assert.All([bob, _network.Ann], device => Assert.True(device.Verdicts[id].IsLive));
    }
}
