using Hhs.Model;
using Hhs.Model.Hashing;
using static Hhs.Groups.GroupMessage;

namespace Hhs.Groups.Tests;

/// <summary>What Bob's device keeps if the sealer has signed three or more branches of one chapter.</summary>
/// <remarks>Bob has read the first branch. Ann and Ola are owners, and each branch starts from one backup of the relay.</remarks>
public sealed class BranchTests
{
    private readonly TestNetwork _network = TestNetwork.Started();
    private readonly TestNode _bob, _ola, _mia, _eve;
    private readonly MemoryGroupStore _backup;
    private readonly ContentHash _chapter;

    public BranchTests()
    {
        (_bob, _ola, _mia) = (_network.Join("bob1", Right.Own), _network.Join("ola1", Right.Own), _network.Join("mia1", Right.Manage));
        _eve = _network.Join("eve1");
        _network.Wait(TimeSpan.FromMinutes(1));
        (_backup, _chapter) = (Relay.Store.Copy(), Relay.Roster.Present.Id);
        Branch(_eve, "first");
        _network.Sync(Relay, _bob);
        _network.Disconnect(Relay);
        _network.Sync(_eve, _bob);
    }

    public enum Pause { None, Restart, RestartWithSnapshot }

    [Theory]
    [InlineData(Pause.None)]
    [InlineData(Pause.Restart)]
    [InlineData(Pause.RestartWithSnapshot)]
    public void A_write_that_was_final_only_on_the_second_branch_is_listed_after_a_takeover_from_the_third(Pause pause)
    {
        var write = MakeFinalOnSecondBranch();
        Interrupt(pause);
        TakeOverFromThirdBranch();
        DeliverUntilBobStartsAgain();
        Interrupt(pause);
        _network.Sync(_ola, _bob);
        _network.PutBack();

        Assert.All([_bob, _ola], node => Assert.Equal(["b", "third"], node.FinalSeats.Keys));
        Assert.DoesNotContain(_ola.Replica.History(), each => each.Write.Id == write);
        Assert.Empty(_bob.Review);
    }

    [Fact]
    public void An_owner_takes_over_from_the_second_branch_while_the_third_is_withheld()
    {
        var write = MakeFinalOnSecondBranch();
        TakeOverFromThirdBranch();
        DeliverUntilBobStartsAgain();
        _network.Disconnect(_bob);

        TestNetwork.RequireDone(_bob.TakeOver(_bob));
        Assert.True(_bob.Replica.Condition.IsCurrent);
        Assert.Equal(["b", "second"], _bob.FinalSeats.Keys);

        _network.Sync(_bob, _ola);
        _network.PutBack();
        Assert.All([_bob, _ola], node => Assert.Equal(["b", "second", "third"], node.FinalSeats.Keys));
        Assert.Single(_ola.Replica.History(), each => each.Write.Id == write);
    }

    [Theory]
    [InlineData(Pause.Restart)]
    [InlineData(Pause.RestartWithSnapshot)]
    public void An_owner_who_restarts_while_the_third_branch_is_withheld_takes_over_and_loses_no_write(Pause pause)
    {
        MakeFinalOnSecondBranch();
        TakeOverFromThirdBranch();
        DeliverUntilBobStartsAgain();
        Interrupt(pause);

        TestNetwork.RequireDone(_bob.TakeOver(_bob));
        _network.Sync(_bob, _ola, Ann, _eve);
        _network.PutBack();
        Assert.All([_bob, _ola, Ann, _eve], node => Assert.Equal(["b", "first", "second", "third"], node.FinalSeats.Keys));
        Assert.Single(_ola.Replica.History(), each => GroupTransactions.OperationsOf(each.Write.Transaction).Any(operation => operation.Key == "b"));
    }

    [Fact]
    public void Branches_that_a_device_never_reads_take_the_room_of_one_copy()
    {
        var wrong = Enumerable.Range(0, 4).Select(WrongBranch).ToList();
        EndOnSecondBranch();
        var ended = Ann.Replica.Parts.Logs.Chapters.Of(Ann.Roster.FindChapter(_chapter)!);
        var last = ended.BlockAt(ended.Count);
        foreach (var branch in wrong)
        {
            var peer = ClaimWholeChapter();
            Push(peer, [last]);
            Push(peer, branch);
            peer.Close();
            _network.Wait(TimeSpan.FromMinutes(1));
        }

        Assert.Equal(2, _bob.Store.Logs.Count(log => log.StartsWith($"chapter/{_chapter}/", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_member_who_sends_a_wrong_branch_into_the_new_copy_does_not_stop_its_download()
    {
        var wrong = WrongBranch(0);
        EndOnSecondBranch();
        DeliverUntilBobStartsAgain(Ann);
        Push(ClaimWholeChapter(), wrong);

        _network.Wait(TimeSpan.FromMinutes(1));
        Assert.Equal(SecondSeats, _bob.FinalSeats.Keys);
    }

    [Fact]
    public void A_member_who_starts_a_copy_with_a_wrong_branch_and_falls_silent_does_not_stop_the_download()
    {
        var wrong = WrongBranch(0);
        EndOnSecondBranch();
        _network.Sync(Ann, _ola);
        var peer = ClaimWholeChapter();
        for (int i = 0; i < 2; i++) Push(peer, wrong);

        _network.Sync(_ola, _bob);
        Assert.Equal(SecondSeats, _bob.FinalSeats.Keys);
    }

    [Fact]
    public void The_sealer_does_not_wait_for_a_member_who_has_started_a_copy()
    {
        var wrong = WrongBranch(0);
        EndOnSecondBranch();
        Push(ClaimWholeChapter(), wrong);

        _network.Connect(Ann, _bob);
        _network.Settle();
        Assert.Equal(SecondSeats, _bob.FinalSeats.Keys);
    }

    [Fact]
    public void A_device_does_not_mix_two_branches_if_an_invitation_moves_it_to_a_line_on_which_the_chapter_goes_on()
    {
        Branch(_mia, SecondSeats);
        _mia.Do(actions => actions.EndChapter());
        _network.Disconnect(Relay);
        _network.Disconnect(_bob);

        // Eve is no owner, so she waits on the first branch with a whole copy of the second.
        _network.Sync(_mia, _eve);
        _network.Disconnect(_eve);
        Branch(Ann);
        var link = _network.Invite(Ann);
        _network.Disconnect(Relay);
        _eve.Do(actions => actions.Join(link, _eve.Cards));
        _network.Sync(Relay, _eve);

        Assert.Equal(Ann.Roster.Head.Id, _eve.Roster.Head.Id);
        Assert.Equal(["first"], _eve.FinalSeats.Keys);
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private void Branch(TestNode writer, params string[] seats)
    {
        Relay.Restart(_backup.Copy());
        _network.Sync(Relay, writer);
        foreach (string seat in seats)
        {
            writer.Take(seat);
            _network.Settle();
        }
    }

    // Ann takes over as the sealer from a branch that has Bob's write, so he reads a second copy.
    private ContentHash MakeFinalOnSecondBranch()
    {
        var write = _bob.Take("b");
        _network.Disconnect(_bob);
        Branch(Ann, "second");
        Assert.Null(Relay.Replica.Parts.Logs.TryAddPending(Assert.Single(_bob.Replica.Parts.Logs.Entries.List.Entries), null));
        Relay.Advance();
        _network.Settle();
        _network.Disconnect(Relay);
        TestNetwork.RequireDone(Ann.TakeOver(Ann));
        _network.Sync(Ann, _bob);
        _network.Disconnect(_bob);
        Assert.Equal(["b", "second"], _bob.FinalSeats.Keys);
        return write;
    }

    // Bob gets Ann's takeover, but none of the blocks that it keeps.
    private void EndOnSecondBranch()
    {
        _network.Disconnect(_bob);
        Branch(Ann, SecondSeats);
        _network.Disconnect(Relay);
        TestNetwork.RequireDone(Ann.TakeOver(Ann));
        _network.Connect(Ann, _bob);
        while (_bob.Roster.Reigns.Count == 1) Assert.True(_network.DeliverOne());
        _network.Disconnect(_bob);
    }

    // The second takeover outbids Ann's term.
    private void TakeOverFromThirdBranch()
    {
        Branch(_ola, "third");
        _network.Disconnect(Relay);
        for (int term = 1; term <= 2; term++) TestNetwork.RequireDone(_ola.TakeOver(_ola));
    }

    private void DeliverUntilBobStartsAgain(TestNode? from = null)
    {
        _network.Connect(from ?? _ola, _bob);
        while (_bob.Replica.Parts.Logs.Chapters.Of(_bob.Roster.FindChapter(_chapter)!).Count > 0) Assert.True(_network.DeliverOne());
    }

    private void Interrupt(Pause pause)
    {
        if (pause != Pause.None) _bob.Restart(snapshot: pause == Pause.Restart ? null : GroupSnapshot.Save(_bob.Replica.Parts, null));
    }

    // The blocks of one more branch. It is longer than the first, so that it contradicts Bob's copy.
    private Block[] WrongBranch(int branch)
    {
        var device = _mia.Store.Copy();
        Branch(_mia, $"wrong {branch}", "wrong too");
        _mia.Restart(device);
        var log = Relay.Replica.Parts.Logs.Chapters.Of(Relay.Roster.Present);
        return [.. Enumerable.Range(1, log.Count).Select(log.BlockAt)];
    }

    private RawConnection ClaimWholeChapter()
    {
        var peer = _network.ConnectRaw(_bob, _mia.Key);
        var progress = new Progress(_bob.Roster.Head.Id, ChapterPlace.StartOf(_bob.Roster.Present.Id));
        peer.Send(MessageCodec.Write(new Status(progress) { HeadSeal = _bob.Replica.RosterLog.SealOf(_bob.Roster.Head) }));
        Assert.DoesNotContain(_bob.Replica.Sync.Peers, each => each.IsIgnored);
        return peer;
    }

    private static void Push(RawConnection peer, Block[] blocks) =>
        peer.Send(MessageCodec.WriteBlocks(isAnswer: false, [.. blocks.Select(block => block.Bytes)]));

    private static readonly string[] SecondSeats = ["x", "y", "z"];
}
