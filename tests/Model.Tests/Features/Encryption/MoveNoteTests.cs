using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>Notes that a private object goes on as another one.</summary>
public class MoveNoteTests
{
    [Fact]
    public void Only_devices_of_an_owner_can_announce_the_move_of_an_encrypted_object_and_announcements_count_in_history_order()
    {
        var ann = Member.SecretOf("ann");
        var (create, laptop) = Member.Begin("laptop", ann);
        Member phone = new("phone", ann, create), bob = new("bob's phone", Member.SecretOf("bob"), create);
        Assert.Null(laptop.Decide(new AccessChange.AddDevice(phone.Card), new AccessChange.GrantRight(bob.Person.Id, Right.Manage), new AccessChange.AddDevice(bob.Card)));
        ContentHash[] to = [.. Enumerable.Range(0, 4).Select(i => ContentHash.Of([(byte)i]))];
        foreach (var (author, copy) in (ReadOnlySpan<(Member, int)>)[(laptop, 0), (bob, 1), (phone, 2), (laptop, 3), (phone, 0)])
        {
            author.Hear(laptop);
            Assert.Null(author.Forge(author.Replica.Log.Frontier, author.Content(JsonText.Write(Literal.Map.Of(("moved", to[copy].ToString()))))));
            laptop.Hear(author);
        }
        laptop.Contents.CatchUp();
        Assert.Equal([(to[0], laptop.Id), (to[2], phone.Id), (to[3], laptop.Id)], laptop.Contents.Moves);
    }
}
