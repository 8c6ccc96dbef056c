using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Replicas;
using static Hhs.Groups.GroupMessage;

namespace Hhs.Groups.Tests;

/// <summary>A node has decided on something, and the group changes before that takes effect.</summary>
public sealed class LateDecisionTests
{
    private readonly TestNetwork _network = TestNetwork.Started();

    [Fact]
    public void A_device_warns_if_its_queued_removal_lapses_with_its_right()
    {
        var (mia, eve) = (_network.Join("mia1", Right.Manage), _network.Join("eve1"));
        _network.Disconnect(mia);
        mia.Remove(eve);
        mia.Restart();
        TestNetwork.RequireDone(Ann.Remove(mia, Right.Write));

        _network.Sync(Relay, mia);

        Assert.Equal(Right.Write, mia.Roster.RightOf(eve.Person!.Id));
        Assert.Contains("only a manager", Assert.Single(mia.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void An_unsent_removal_from_before_an_upgrade_spares_a_later_admission(bool hasReturned)
    {
        var bob = new TestPerson("bob");
        var network = new TestNetwork("ann1");
        network.Ann.Restart(new());
        Admit();
        network.Ann.Do(actions => actions.Found(TestNode.Rules));
        network.Wait(TimeSpan.FromMinutes(1));
        if (hasReturned) TestNetwork.RequireDone(network.Ann.Do(actions => actions.Take(bob.Id, Right.None)));
        if (hasReturned) Admit();

        var view = new GroupView(network.Create.Hash, network);
        view.Reset(network.Ann.Final!);
        IJournal journal = new MemoryJournal();
        var host = HostedTests.Stub.Of<IGroupHost>((method, _) => method.ReturnType == typeof(IJournal) ? journal : null);
        var adopt = new UpgradeMessages.Adopt(ContentHash.Of("space"u8), [new Leftover.Removals(ContentHash.Of("entry"u8), [new($"{bob.Id}", Right.Read)])]);
        new UpgradeRequests(new(network.Ann.Replica, view, host, _ => { })).TryHandle(new ObjectProtocol.Apply(adopt), caller: this);
        network.Ann.Advance();

        Assert.Equal(hasReturned ? Right.Write : Right.None, network.Ann.Roster.RightOf(bob.Id));

        void Admit() => TestNetwork.RequireDone(network.Ann.Do(actions => actions.Give(bob.Id, Right.Write, [bob.CardOf("bob1")])));
    }

    [Fact]
    public void A_relay_keeps_an_attachment_that_a_member_names_again_while_it_deletes_thousands()
    {
        var keeper = new SlowKeeper(Ann.Key);
        ContentHash[] files = [.. Enumerable.Range(0, 5_000).Select(number => ContentHash.Of(BitConverter.GetBytes(number)))];
        Relay.Environment.Attachments = keeper;
        Name(files);
        Ann.Take("a");
        _network.Settle();
        TestNetwork.RequireDone(Ann.Do(actions => actions.Forget()));
        Assert.InRange(keeper.Deleted.Count, 1, files.Length - 1);

        var needed = files.Except(keeper.Deleted).First();
        Name([needed]);
        keeper.IsSlow = false;
        _network.Wait(TimeSpan.FromMinutes(1));

        Assert.Equal([needed], files.Except(keeper.Deleted));

        void Name(ContentHash[] named)
        {
            _network.Inject(Ann, Relay, MessageCodec.Write(new Attachments(Relay.Roster.Present.Id, named, [])));
            _network.Settle();
        }
    }

    private TestNode Ann => _network.Ann;

    private TestNode Relay => _network.Relay;

    private sealed class SlowKeeper(KeyId payer) : IAttachmentKeeper
    {
        public List<ContentHash> Deleted { get; } = [];

        public bool IsSlow { get; set; } = true;

        public bool HasAny => true;

        public void Mark() { }

        public KeyId? PayerOf(ContentHash file) => payer;

        public IReadOnlyCollection<KeyId> TakeUpgrade(ContentHash space, PublicKey owner) => [];

        public IReadOnlyList<ContentHash> FindShared() => [];

        public bool TryDelete(IReadOnlyCollection<ContentHash> files, bool areHosted)
        {
            Deleted.AddRange(files);
            return true;
        }

        public bool IsDeleting() => IsSlow && Deleted.Count > 0;

        public bool Allow(ContentHash file) => false;

        public void OfferAgain(IReadOnlyCollection<ContentHash> files) { }
    }
}
