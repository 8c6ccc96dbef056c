using Hhs.Login;

namespace Hhs.Hosting.Tests.Login;

public class LoginPacketTests
{
    private static readonly byte[] Mark = new LoginMessage.StoreMark("AA").ToBytes();

    [Fact]
    public void A_mark_and_its_frame_are_one_message_with_the_documented_bytes()
    {
        byte[] packet = Assert.Single(LoginPacket.Write([Mark], [7, 8]));

        Assert.Equal([3, 0, 0, 0, 14, 1, .. "[\"mark\",\"AA\"]"u8, 0, 0, 0, 3, 0, 7, 8], packet);
        Assert.Equal([Mark, [0, 7, 8]], Split(packet));
    }

    [Fact]
    public void A_large_frame_and_its_mark_are_separate_messages()
    {
        var messages = LoginPacket.Write([Mark], new byte[LoginPacket.BytesMax]);

        Assert.Equal([Mark, new byte[1 + LoginPacket.BytesMax]], messages);
        Assert.All(messages, message => Assert.Equal([message], Split(message)));
    }

    [Theory]
    [InlineData("03 0000")]                     // The length is cut off.
    [InlineData("03 00000000")]                 // The message is empty.
    [InlineData("03 00000002 01")]              // The message is cut off.
    [InlineData("03 FFFFFFFF 01")]              // The length is negative.
    [InlineData("03 00000001 00 00000001 01")]  // A message follows the frame.
    public void A_malformed_packet_has_no_messages(string hex) => Assert.Empty(Split(Convert.FromHexString(hex.Replace(" ", ""))));

    [Fact]
    public void A_packet_beyond_the_size_limit_has_no_messages()
    {
        byte[] packet = [3, .. Enumerable.Repeat<byte[]>([0, 0, 0, 1, 1], LoginPacket.BytesMax).SelectMany(part => part)];

        Assert.Empty(Split(packet));
    }

    private static byte[][] Split(byte[] bytes) => [.. LoginPacket.Split(bytes).Select(part => part.ToArray())];
}
