using System.Text;

namespace Hhs.Protocols.Tests.Mux;

public class MuxCodecTests
{
    [Fact]
    public void Multiplexer_frames_are_written_and_read_as_in_the_test_vectors()
    {
        var mux = ProtocolVectors.Crypto.GetProperty("mux");
        string topic = mux.Text("topic");
        int cases = 0;
        foreach (var v in mux.GetProperty("frames").EnumerateArray())
        {
            byte[] bytes = v.Hex("hex");
            MuxFrame? expected = v.Text("note") switch
            {
                "topic data" => new MuxFrame.TopicData(topic, "{\"type\":\"x\"}"u8.ToArray()),
                "topic data, empty payload" => new MuxFrame.TopicData(topic, default),
                "interest" => new MuxFrame.Interest(topic),
                "accept" => new MuxFrame.Accept(topic),
                "reject" => new MuxFrame.Reject(topic),
                "raw control" => null,
                _ => new MuxFrame.TopicData("té😀", Encoding.UTF8.GetBytes("{\"type\":\"x\"}")[..0]),
            };
            var read = MuxCodec.Read(bytes);
            if (expected is null) Assert.Equal("unknown control frame", Assert.IsType<MuxFrame.Dropped>(read).Reason);
            else
            {
                Assert.Equal(expected.GetType(), read.GetType());
                Assert.Equal(bytes, MuxCodec.Write(read));
                if (expected is MuxFrame.TopicData e && read is MuxFrame.TopicData r && e.Topic == topic) Assert.Equal(e.Payload.ToArray(), r.Payload.ToArray());
                if (read is MuxFrame.TopicData d) Assert.Equal(((MuxFrame.TopicData)expected).Topic, d.Topic);
                else Assert.Equal(expected, read);
            }
            cases++;
        }
        Assert.Equal(7, cases);
    }

    [Fact]
    public void Unusual_multiplexer_frames_are_parsed_as_in_TypeScript()
    {
        int cases = 0;
        foreach (var v in ProtocolVectors.Crypto.GetProperty("mux").GetProperty("decode").EnumerateArray())
        {
            if (!v.TryGetProperty("result", out var result)) continue;   // the encoder's overflow, which we refuse to repeat
            var read = MuxCodec.Read(v.Hex("hex"));
            if (result.TryGetProperty("topic", out var topic))
            {
                var data = Assert.IsType<MuxFrame.TopicData>(read);
                Assert.Equal(topic.GetString(), data.Topic);
                Assert.Equal(result.Hex("payloadHex"), data.Payload.ToArray());
            }
            else Assert.IsType<MuxFrame.Dropped>(read);
            cases++;
        }
        Assert.Equal(8, cases);
    }

    [Fact]
    public void Native_control_frames_round_trip_and_trailing_bytes_are_ignored()
    {
        foreach (var frame in new MuxFrame[] { new MuxFrame.Hello(new(1, ulong.MaxValue)) { TakesEntries = true }, new MuxFrame.Hello(new(3, 4)) { TakesJoins = true }, new MuxFrame.Hello(new(5, 6)) { TakesPresence = true }, new MuxFrame.Hello(new(7, 8)) { Version = 9 }, new MuxFrame.Hello(new(9, 10)) { TakesIntroductions = true }, new MuxFrame.Ping(7), new MuxFrame.Pong(ulong.MaxValue) })
        {
            byte[] bytes = MuxCodec.Write(frame);
            Assert.Equal(frame, MuxCodec.Read(bytes));
            Assert.Equal(frame, MuxCodec.Read((byte[])[.. bytes, 1, 2, 3]));
            Assert.Equal("truncated control frame", Assert.IsType<MuxFrame.Dropped>(MuxCodec.Read(bytes[..^4])).Reason);
        }
    }

    // The bytes after the instance id, as releases without a version send them: none, a page's, and a relay's.
    [Theory]
    [InlineData(""), InlineData("FF08"), InlineData("FF0A")]
    public void The_hello_frame_of_a_release_without_a_version_has_version_0(string bits)
    {
        byte[] hello = [0x02, 0x10, .. new byte[NodeInstance.Length], .. Convert.FromHexString(bits)];
        Assert.Equal(0, Assert.IsType<MuxFrame.Hello>(MuxCodec.Read(hello)).Version);
    }

    [Fact]
    public void Writing_a_data_frame_fills_a_larger_buffer_and_throws_for_one_that_is_too_small()
    {
        var buffer = new byte[64];
        int length = MuxCodec.WriteData("é", "xyz"u8, buffer);
        Assert.Equal(MuxCodec.DataLength("é", 3), length);
        Assert.Equal(MuxCodec.Write(new MuxFrame.TopicData("é", "xyz"u8.ToArray())), buffer[..length]);
        Assert.Throws<ArgumentException>(() => MuxCodec.WriteData("é", "xyz"u8, buffer.AsSpan(0, length - 1)));
    }

    [Fact]
    public void Writing_a_frame_with_an_object_id_over_65535_bytes_throws()
    {
        string longest = new('a', 65535), longer = new('a', 65536), wide = new('é', 32768);
        foreach (var frame in new MuxFrame[] { new MuxFrame.TopicData(longest, default), new MuxFrame.Interest(longest), new MuxFrame.Accept(longest) })
            Assert.Equal(frame.GetType(), MuxCodec.Read(MuxCodec.Write(frame)).GetType());
        foreach (string topic in new[] { longer, wide })
        {
            foreach (var frame in new MuxFrame[] { new MuxFrame.TopicData(topic, default), new MuxFrame.Interest(topic), new MuxFrame.Accept(topic), new MuxFrame.Reject(topic) })
                Assert.Throws<ArgumentException>(() => MuxCodec.Write(frame));
        }
        Assert.Throws<ArgumentException>(() => MuxCodec.Write(new MuxFrame.Dropped("x")));
    }

    [Fact]
    public void A_control_frame_with_an_object_id_over_65535_bytes_is_dropped()
    {
        Assert.IsType<MuxFrame.Interest>(MuxCodec.Read(new byte[] { 2, 1 }.Concat(new byte[65535]).ToArray()));
        Assert.IsType<MuxFrame.Dropped>(MuxCodec.Read(new byte[] { 2, 1 }.Concat(new byte[65536]).ToArray()));
    }
}
