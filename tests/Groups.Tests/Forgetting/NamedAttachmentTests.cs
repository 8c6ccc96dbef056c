using System.Text;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Replicas;
using static Hhs.Groups.GroupMessage;

namespace Hhs.Groups.Tests.Forgetting;

/// <summary>A relay deletes attachments only on a manager's word.</summary>
public sealed class NamedAttachmentTests
{
    private readonly TestNetwork _network = TestNetwork.Started();
    private readonly FakeAttachmentKeeper _keeper = new();

    [Theory]
    [InlineData("member", false), InlineData("removed", false), InlineData("manager", true)]
    public void A_false_list_counts_only_from_a_present_manager(string author, bool isDeleted)
    {
        var (ann, relay, file) = (_network.Ann, _network.Relay, ContentHash.Of("photo"u8));
        var eve = _network.Join("eve1", author == "member" ? Right.Write : Right.Manage);
        (relay.Environment.Attachments, _keeper.Payer) = (_keeper, ann.Key);
        Send(ann, new(relay.Roster.Present.Id, [file], []));
        if (author == "removed") ann.Remove(eve);

        // The relay drops while no honest manager is there to send a list.
        ann.Take("a");
        _network.Settle();
        ann.Do(actions => actions.EndChapter());
        ann.Replica.Parts.BaseWriter.Write(ann.Replica.Parts.Reader.Final!.Start, ann.Replica.PresentKey!);
        ann.Advance();
        _network.Settle();
        _network.Disconnect(ann);
        relay.IsFull = true;
        relay.Advance();
        Assert.Equal(relay.Roster.Present, relay.Replica.Parts.Holdings.First);
        Assert.Empty(_keeper.Deleted);

        Send(eve, new(relay.Roster.Present.Id, [], [file], ListEnd.BeforeForgetting));

        Assert.Equal(isDeleted, _keeper.Deleted.Contains(file));
    }

    [Theory]
    [InlineData("""{ "attachment" : "x" }""", true)]
    [InlineData("""{"\u0061ttachment":"x"}""", true)]
    [InlineData("""{"text":"a\nb"}""", false)]
    public void No_spelling_of_a_write_hides_its_attachment(string json, bool isSearched) =>
        Assert.Equal(isSearched, ReferenceMarkers.MaySpellReference(Encoding.UTF8.GetBytes(json)));

    [Fact]
    public void Made_up_attachments_do_not_crowd_a_real_one_out_of_an_owners_erasure()
    {
        var (ann, relay, file) = (_network.Ann, _network.Relay, ContentHash.Of("photo"u8));
        var eve = _network.Join("eve1");
        (relay.Environment.Attachments, _keeper.Payer, _keeper.Hosted) = (_keeper, ann.Key, [file]);
        var madeUp = Enumerable.Range(0, 1 << 18).Select(number => ContentHash.Of(BitConverter.GetBytes(number))).Chunk(MessageCodec.AttachmentsMax).ToList();

        // Eve names one half herself. Ann's list has the other half, because Eve's writes have referred to them.
        foreach (var files in madeUp[..16]) Send(eve, new(relay.Roster.Present.Id, files, []));
        foreach (var files in madeUp[16..].Append([file])) Send(ann, new(relay.Roster.Present.Id, [], files));
        ann.Take("a");
        TestNetwork.RequireDone(ann.Do(actions => actions.Forget()));

        Assert.Equal([file], _keeper.Deleted);
    }

    private void Send(TestNode from, Attachments message)
    {
        _network.Inject(from, _network.Relay, MessageCodec.Write(message));
        _network.Settle();
    }
}
