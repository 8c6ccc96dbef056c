using System.Text;
using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Protocols.Tests.Presence;

/// <summary>Ann and Bob, each connected to a relay that neither speaks nor watches.</summary>
public sealed class PresenceMachineTests
{
    private readonly PresenceNet _net = new();
    private readonly PresenceNode _relay, _ann, _bob;
    private readonly PresenceWire _anns, _bobs;

    public PresenceMachineTests()
    {
        (_relay, _ann, _bob) = (new(_net), _net.Person("Ann"), _net.Person("Bob"));
        (_anns, _bobs) = (_net.Connect(_ann, _relay), _net.Connect(_bob, _relay));
        _net.Pass(1);
    }

    [Fact]
    public void With_presence_a_new_peer_sees_all_present_users_at_once_and_no_state_is_echoed_to_its_sender()
    {
        var cy = _net.Person(null);
        _net.Connect(cy, _relay);
        _net.Pass(0.011);
        Assert.Equal(("Ann Bob", "Ann Bob", "Ann Bob"), (cy.Sees, _ann.Sees, _bob.Sees));
        Assert.DoesNotContain(_ann.Speaker, StatesOn(_anns.Far).Select(state => state.Session));
        Assert.Equal([_ann.Speaker, null], _ann.Shown[^1].Select(one => one.Speaker));
    }

    // y-protocols, issue 4: users vanished after 30 seconds, as heartbeats without a change were not passed on.
    [Fact]
    public void A_user_who_is_idle_for_an_hour_stays_present_and_heartbeats_do_not_notify_watchers()
    {
        int told = _bob.Shown.Count;
        _net.Pass(3600);
        Assert.Equal(("Ann Bob", told), (_bob.Sees, _bob.Shown.Count));
        Assert.InRange(_anns.Sent.Count, 240, 243);
    }

    // y-protocols, issue 7: after a restart of the server the list stayed empty.
    [Theory]
    [InlineData(1), InlineData(10), InlineData(200)]
    public void All_users_are_present_again_at_once_after_a_relay_restart(int seconds)
    {
        _anns.Cut();
        _bobs.Cut();
        _net.Pass(seconds);
        var restarted = new PresenceNode(_net);
        _net.Connect(_ann, restarted);
        _net.Connect(_bob, restarted);
        _net.Pass(0.3);
        Assert.Equal(("Ann Bob", "Ann Bob"), (_ann.Sees, _bob.Sees));
    }

    // y-websocket, issue 122: after a reconnect both sides waited for the next heartbeat, as they knew the states already.
    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_user_who_reconnects_sees_the_others_and_is_seen_at_once(bool hasAnotherLink)
    {
        if (hasAnotherLink) _net.Connect(_bob, new(_net));
        _bobs.Cut();
        _net.Pass(7);
        Assert.Equal(("Ann", "Bob"), (_ann.Sees, _bob.Sees));
        int said = _anns.Sent.Count;

        _net.Connect(_bob, _relay);
        _net.Pass(0.3);
        Assert.Equal(("Ann Bob", "Ann Bob"), (_ann.Sees, _bob.Sees));
        Assert.Equal(hasAnotherLink ? said + 1 : said, _anns.Sent.Count);   // a page that comes back makes nobody speak
        int told = _bob.Shown.Count;
        _net.Pass(60);
        Assert.Equal(told, _bob.Shown.Count);
    }

    [Fact]
    public void A_late_close_of_an_old_connection_does_not_remove_a_reconnected_user()
    {
        int told = _ann.Shown.Count;
        _bobs.Cut(noticedAfterSeconds: 30);
        _net.Connect(_bob, _relay);
        _net.Pass(120);
        Assert.Equal(("Ann Bob", told), (_ann.Sees, _ann.Shown.Count));
    }

    [Fact]
    public void A_user_with_a_second_route_stays_present_when_one_connection_closes()
    {
        var direct = _net.Connect(_ann, _bob, milliseconds: 1);
        _net.Pass(1);
        int told = _bob.Shown.Count;
        direct.Cut();
        _net.Pass(60);
        Assert.Equal(("Ann Bob", told), (_bob.Sees, _bob.Shown.Count));
    }

    [Fact]
    public void A_user_who_leaves_disappears_at_once_and_a_replayed_state_does_not_bring_them_back()
    {
        var earlier = _anns.Sent[^1].Frame;
        _ann.Leave();
        _net.Pass(0.1);
        Assert.Equal(("Bob", "Bob"), (_ann.Sees, _bob.Sees));
        _net.Pass(90);
        _anns.Send(earlier);
        _net.Pass(1);
        Assert.Equal("Bob", _bob.Sees);
        _ann.Say("Anna");
        _net.Pass(0.1);
        Assert.Equal("Anna Bob", _bob.Sees);
    }

    [Theory]
    [InlineData(0, 4.9, 6.1), InlineData(1000, 39, 40.2)]
    public void A_user_disappears_5_seconds_after_a_disconnect_or_40_seconds_after_their_last_message(int noticedAfter, double stillThere, double gone)
    {
        _anns.Cut(noticedAfter);
        _net.Pass(stillThere);
        Assert.Equal("Ann Bob", _bob.Sees);
        _net.Pass(gone - stillThere);
        Assert.Equal("Bob", _bob.Sees);
    }

    [Fact]
    public void A_user_is_not_shown_twice_when_another_tab_takes_over_their_presence_session()
    {
        _anns.Cut();
        var next = new PresenceNode(_net) { Speaker = _ann.Speaker };
        _net.Connect(next, _relay);
        _net.Pass(1);
        next.Say("Anna");
        _net.Pass(60);
        Assert.Equal(["Bob", "Ann Bob", "Anna Bob"], _bob.Shown.Skip(1).Select(PresenceNode.NamesIn));
    }

    [Fact]
    public void A_user_switches_to_a_new_presence_session_when_the_old_one_is_forged()
    {
        Liar().Send(Frame(new PresenceState(_ann.Speaker, (1L << 48) - 1, 0, default)));
        _net.Pass(0.5);
        Assert.Equal(("Ann Bob", "Ann Bob"), (_ann.Sees, _bob.Sees));
        Assert.DoesNotContain(_ann.Speaker, _bob.Shown[^1].Select(one => one.Session));
        _ann.Leave();
        _net.Pass(0.5);
        Assert.Equal("Bob", _bob.Sees);
    }

    [Fact]
    public void A_state_forged_while_a_user_is_offline_does_not_hide_that_user_after_reconnecting()
    {
        _anns.Cut();
        Liar().Send(Frame(State() with { Session = _ann.Speaker, When = (1L << 48) - 1, Age = 39 }));
        _net.Pass(2);
        _net.Connect(_ann, _relay);
        _net.Pass(0.5);
        Assert.Equal(("Ann Bob", "Ann Bob"), (_ann.Sees, _bob.Sees));
    }

    [Fact]
    public void Presence_values_that_are_not_small_JSON_objects_are_not_shown()
    {
        string[] values = ["[]", "null", "{", "\"Eve\"", $$"""{"name":"{{new string('e', 1014)}}"}""",
            $"{{\"a\":{new string('[', 500)}{new string(']', 500)}}}"];
        Liar().Send(Frame([.. values.Select(value => State(value))]));
        _net.Pass(1);
        Assert.Equal(2, _bob.Shown[^1].Count);
    }

    [Theory]
    [InlineData(0, 11), InlineData(98, 3)]
    public void Presence_updates_are_throttled_by_the_number_of_users_and_the_last_update_arrives(int others, int saidInASecond)
    {
        if (others > 0) Liar().Send(Frame([.. Enumerable.Range(0, others).Select(_ => State())]));
        _net.Pass(1);
        int before = _anns.Sent.Count;
        for (int i = 0; i < 100; i++, _net.Pass(0.01)) _ann.Say($"A{i}");
        _net.Pass(1);
        Assert.Equal(saidInASecond, _anns.Sent.Count - before);
        Assert.StartsWith("A99 Bob", _bob.Sees, StringComparison.Ordinal);
    }

    [Fact]
    public void A_slow_connection_gets_only_the_newest_presence_state_after_its_last_frame_is_sent()
    {
        var toBob = _bobs.Far;
        toBob.IsStuck = true;
        int before = toBob.Sent.Count;
        for (int i = 0; i < 50; i++, _net.Pass(0.2)) _ann.Say($"A{i}");
        Assert.Equal("A0 Bob", _bob.Sees);
        _relay.Do(machine => machine.Drained(toBob, _net.Now));
        _net.Pass(0.1);
        Assert.Equal(("A49 Bob", 2), (_bob.Sees, toBob.Sent.Skip(before).Sum(sent => sent.Frame.States.Count)));
    }

    [Fact]
    public void A_presence_flood_penalizes_only_its_sender_and_evicts_no_other_user()
    {
        var (liar, cy) = (Liar(), _net.Person("Cy"));
        for (int i = 0; i < 100; i++, _net.Pass(0.1)) liar.Send(Frame([.. Enumerable.Range(0, 500).Select(_ => State())]));
        var cys = _net.Connect(cy, _relay);
        _relay.Ask(new PresenceRequest.Watch(PresenceNet.Notes, _relay, null));
        _net.Pass(5);

        Assert.InRange(liar.Far.Charges, 9, 10);
        Assert.Equal(0, _anns.Charges + _bobs.Charges + cys.Charges);
        Assert.Equal(PresenceLimits.SessionsMax, _relay.Shown[^1].Count);
        Assert.StartsWith("Ann Bob Cy ", _relay.Sees, StringComparison.Ordinal);
        Assert.StartsWith("Ann Bob ", _bob.Sees, StringComparison.Ordinal);
        var times = cys.Far.Sent.Select(sent => sent.At).ToArray();
        Assert.All(times.Zip(times.Skip(1)), pair => Assert.True(pair.Second - pair.First >= PresenceLimits.BatchInterval));
    }

    [Fact]
    public void A_relay_is_not_penalized_for_forwarding_several_presence_floods()
    {
        var liars = Enumerable.Range(0, 3).Select(_ => (Wire: Liar(), States: Enumerable.Range(0, 100).Select(_ => State()).ToArray())).ToArray();
        for (int round = 1; round <= 100; round++, _net.Pass(0.2))
            foreach (var (wire, states) in liars) wire.Send(Frame([.. states.Select(state => state with { When = round })]));
        _ann.Say("Anna");
        _net.Pass(1);
        Assert.Equal(0, _bobs.Charges);
        Assert.StartsWith("Anna Bob ", _bob.Sees, StringComparison.Ordinal);
    }

    [Fact]
    public void Presence_uses_at_most_16_MiB_and_evicts_states_of_the_connection_that_sent_most()
    {
        var (relay, greedy, modest) = (new PresenceNode(_net), new object(), new object());
        relay.Ask(new PresenceRequest.Watch(PresenceNet.Notes, relay, null));
        byte[] large = new byte[PresenceLimits.ValueBytesMax];
        for (int i = 0; i < 14; i++, _net.Pass(2))
        {
            var frame = new PresenceFrame(ContentHash.Of([(byte)i]), [.. Enumerable.Range(0, 1000).Select(_ => State() with { Value = large })]);
            relay.Do(machine => machine.Receive(greedy, frame, _net.Now));
        }
        Assert.InRange(relay.Machine.Bytes, PresenceLimits.BytesMax - 1500, PresenceLimits.BytesMax);
        relay.Do(machine => machine.Receive(modest, Frame([.. Enumerable.Range(0, 10).Select(_ => State())]), _net.Now));
        Assert.Equal(10, relay.Shown[^1].Count);
        Assert.InRange(relay.Machine.Bytes, 0, PresenceLimits.BytesMax);
    }

    [Fact]
    public void Full_nodes_connected_in_a_cycle_stop_forwarding_presence_states()
    {
        var third = new PresenceNode(_net);
        PresenceWire[] circle = [_bobs, _net.Connect(_relay, third), _net.Connect(third, _bob)];
        foreach (var node in (PresenceNode[])[_relay, _bob, third])
            Liar(node).Send(Frame([.. Enumerable.Range(0, 1000).Select(_ => State())]));
        _net.Pass(20);
        int Sent() => circle.Sum(wire => StatesOn(wire).Count() + StatesOn(wire.Far).Count());
        int before = Sent();
        _net.Pass(10);
        Assert.InRange(Sent() - before, 0, 10);
    }

    [Fact]
    public void No_presence_state_or_timer_remains_after_all_users_have_left()
    {
        _ann.Leave();
        _ann.Ask(new PresenceRequest.Unwatch(PresenceNet.Notes, _ann));
        _bob.Leave();
        _net.Pass(103);
        Assert.All((PresenceNode[])[_ann, _bob, _relay], node => Assert.Equal((0, false), (node.Machine.Bytes, node.HasTimer)));
        Assert.Equal((0, 0, 1), (_relay.Rooms.Count, _ann.Rooms.Count, _bob.Rooms.Count));   // Bob still watches
        _ann.Say("Ann");
        _net.Pass(0.1);
        Assert.Equal("Ann", _bob.Sees);
    }

    [Fact]
    public void Presence_in_an_encrypted_object_uses_the_newest_key_is_throttled_and_is_not_sent_without_a_key()
    {
        PresenceKeys first = Keys("first", 1), second = Keys("second", 3);
        var (relay, ann, bob, removed) = (_net.Person(null), _net.Person("Ann", first), _net.Person(null, first), _net.Person(null, first));
        var anns = _net.Connect(ann, relay);
        _net.Connect(bob, relay);
        _net.Connect(removed, relay);
        for (int i = 0; i < 100; i++, _net.Pass(0.01)) ann.Say($"Ann{i}");
        _net.Pass(1);
        Assert.Equal((3, "Ann99", ""), (anns.Sent.Count, bob.Sees, relay.Sees));
        Assert.All(StatesOn(anns), state => Assert.DoesNotContain("Ann", Encoding.Latin1.GetString(state.Value.Span), StringComparison.Ordinal));

        ann.Rekey(new([]) { Number = 2 });
        ann.Keys = first;   // an answer that was overtaken
        ann.Say("Secret");
        _net.Pass(60);
        Assert.Equal((4, "Secret", "", ""), (anns.Sent.Count, ann.Sees, bob.Sees, removed.Sees));

        ann.Rekey(second);
        _net.Pass(1);
        Assert.Equal("", bob.Sees);
        bob.Rekey(second);
        Assert.Equal(("Secret", ""), (bob.Sees, removed.Sees));
    }

    private static PresenceKeys Keys(string name, long number) =>
        new([(ContentHash.Of(Encoding.UTF8.GetBytes(name)), ContentHash.Of([(byte)number]).ToBytes())]) { Number = number };

    // The end of a wire that sends what the test makes up.
    private PresenceWire Liar(PresenceNode? to = null) => _net.Connect(new(_net), to ?? _relay);

    private PresenceState State(string value = """{"name":"made-up"}""") => new(PresenceSession.Make(_net), 1, 0, Encoding.UTF8.GetBytes(value));

    private static PresenceFrame Frame(params PresenceState[] states) => new(PresenceNet.Notes, states);

    private static IEnumerable<PresenceState> StatesOn(PresenceWire wire) => wire.Sent.SelectMany(sent => sent.Frame.States);
}
