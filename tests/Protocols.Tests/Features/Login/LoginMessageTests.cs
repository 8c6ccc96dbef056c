using System.Text;
using Hhs.Actors.Collections;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Login;

namespace Hhs.Protocols.Tests.Login;

/// <summary>The messages of docs/protocol/login.md.</summary>
public sealed class LoginMessageTests
{
    private static readonly SecretKey Device = SecretKey.FromSeed(new byte[32]), Writer = SecretKey.FromSeed([.. Enumerable.Repeat((byte)1, 32)]);

    [Fact]
    public void Each_message_is_written_as_the_page_says_and_read_again()
    {
        var id = ContentHash.Of("a board"u8);
        (LoginMessage Message, string Json)[] all =
        [
            (new LoginMessage.Welcome("u", Device.KeyId), $"""["welcome","u","{Device.KeyId}"]"""),
            (new LoginMessage.Open("boards/a"), """["open","boards/a"]"""),
            (new LoginMessage.Opened("boards/a", Access.Write, "map", [id]), $"""["opened","boards/a","2","map","{id}"]"""),
            (new LoginMessage.Opened("boards/a", Access.None, "", []), """["opened","boards/a","0",""]"""),
            (new LoginMessage.Retired("boards/a", Writer.KeyId), $"""["retired","boards/a","{Writer.KeyId}"]"""),
            (new LoginMessage.Trouble("", "busy"), """["trouble","","busy"]"""),
            (new LoginMessage.Ended(), """["ended"]"""),
        ];
        foreach (var (message, json) in all)
        {
            Assert.Equal(Marked(json), message.ToBytes());
            Assert.True(LoginMessage.TryRead(Marked(json), out var read), json);
            Assert.Equal(Marked(json), read.ToBytes());
        }
    }

    [Fact]
    public void A_writers_proof_holds_for_one_device_only()
    {
        Assert.True(LoginMessage.TryRead(LoginMessage.Open.By("boards/a", Writer, Device.KeyId).ToBytes(), out var read));
        var open = Assert.IsType<LoginMessage.Open>(read);
        Assert.True(open.IsProvedFor(Device.KeyId));
        Assert.False(open.IsProvedFor(Writer.KeyId));
    }

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("""["open"]""")]
    [InlineData("""["open",1]""")]
    [InlineData("""["open","a","no key","00"]""")]
    [InlineData("""["opened","a","3","map","x"]""")]
    [InlineData("""["opened","a","2","map"]""")]
    [InlineData("""{"open":"a"}""")]
    public void Anything_else_is_no_message(string json) => Assert.False(LoginMessage.TryRead(Marked(json), out _));

    [Fact]
    public void A_message_has_a_largest_size() => Assert.False(LoginMessage.TryRead(new LoginMessage.Open(new('a', 4096)).ToBytes(), out _));

    private static byte[] Marked(string json) => [LoginMessage.Mark, .. Encoding.UTF8.GetBytes(json)];
}
