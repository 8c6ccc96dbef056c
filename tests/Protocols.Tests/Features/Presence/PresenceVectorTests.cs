using System.Text;
using System.Text.Json;
using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Protocols.Tests.Presence;

public sealed class PresenceVectorTests
{
    private static readonly JsonElement Vectors =
        JsonDocument.Parse(File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Vectors", "presence.json"))).RootElement;

    [Fact]
    public void Presence_frames_are_read_and_written_as_in_the_test_vectors()
    {
        foreach (var vector in Vectors.GetProperty("frames").EnumerateArray())
        {
            Assert.True(PresenceFrame.TryRead(Assert.IsType<MuxFrame.Presence>(MuxCodec.Read(vector.Hex("hex"))).Encoded, out var frame, out _));
            Assert.Equal(vector.Text("object"), frame.Object.ToString());
            Assert.Equal(
                vector.GetProperty("states").EnumerateArray()
                    .Select(s => $"{s.Text("session")} {s.GetProperty("when")} {s.GetProperty("age")} {s.Text("valueHex")}"),
                frame.States.Select(s => $"{s.Session} {s.When} {s.Age} {Convert.ToHexStringLower(s.Value.Span)}"));
            Assert.Equal(vector.Hex("hex"), MuxCodec.Write(new MuxFrame.Presence(frame.Write())));
        }
    }

    [Fact]
    public void Malformed_presence_frames_are_refused()
    {
        foreach (var vector in Vectors.GetProperty("refused").EnumerateArray())
            Assert.False(PresenceFrame.TryRead(vector.Hex("hex").AsMemory(2), out _, out _), vector.Text("name"));
        Assert.False(PresenceFrame.TryRead(new byte[PresenceFrame.HeadBytes + (2700 * PresenceState.HeadBytes)], out _, out _), "more than 64 KiB");
    }

    [Fact]
    public void The_hello_frame_announces_presence_support_with_bit_0x04() =>
        Assert.Equal(0x04, MuxCodec.Write(new MuxFrame.Hello(default) { TakesPresence = true })[^3]);

    [Fact]
    public void An_encrypted_presence_value_decrypts_only_for_its_object_session_and_time()
    {
        foreach (var vector in Vectors.GetProperty("sealed").EnumerateArray())
        {
            var keys = new PresenceKeys([(ContentHash.Parse(vector.Text("epoch")), vector.Hex("keyHex"))]);
            var (id, session) = (ContentHash.Parse(vector.Text("object")), PresenceSession.Read(vector.Hex("session")));
            long when = vector.GetProperty("when").GetInt64();
            byte[] json = Encoding.UTF8.GetBytes(vector.Text("json")), value = vector.Hex("valueHex"), name = PresenceFrame.NameOf(session, when);

            Assert.Equal(value, keys.Seal(id, name, json, new ReplayedRandom([vector.Hex("nonceHex")])));
            Assert.Equal(json, keys.Open(id, name, value));
            Assert.Null(keys.Open(default, name, value));
            Assert.Null(keys.Open(id, PresenceFrame.NameOf(default, when), value));
            Assert.Null(keys.Open(id, PresenceFrame.NameOf(session, when + 1), value));
            Assert.Null(new PresenceKeys([]).Open(id, name, value));
            var random = new Random(1);
            for (int i = 0; i < 200; i++) Assert.Null(keys.Open(id, name, Mutation.Of(value, random)));
            Assert.Equal(PresenceLimits.ValueBytesMax, keys.Seal(id, name, new byte[PresenceLimits.JsonBytesMax], new TestRandom(1))!.Length);
        }
    }
}
