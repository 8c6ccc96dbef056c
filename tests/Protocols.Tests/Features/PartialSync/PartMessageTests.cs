using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;

namespace Hhs.Protocols.Tests.Parts;

public sealed class PartMessageTests
{
    private static readonly ContentHash A = ContentHash.Of("a"u8), B = ContentHash.Of("b"u8);
    private static readonly SecretKey Key = SecretKey.FromSeed(new byte[SecretKey.SeedBytes]);

    private static IEnumerable<PartMessage> All =>
    [
        new PartMessage.Answer(300, new byte[5_000]), new PartMessage.Answer(0, Array.Empty<byte>()),
        new PartMessage.Ask(1, A, "fields", new StateRange.Keys("from"u8.ToArray(), "upto"u8.ToArray())),
        new PartMessage.Ask(int.MaxValue, A, "ID/items", new StateRange.Last(100)), new PartMessage.Ask(2, A, "", StateRange.All),
        new PartMessage.AskChanges(2, A, "fields", StateRange.All, Position.Of(A, B)),
        new PartMessage.Claim(SignedSnapshot.Make(new(A, "hhs-actors/log_v1", Position.Of(A, B), 7, B), Key)),
        new PartMessage.Covered(3, ulong.MaxValue - 1), new PartMessage.Covers(4, A, [B, A]),
        new PartMessage.Decline(5, DeclineReason.TooLong), new PartMessage.Follow(), new PartMessage.Stands(Position.Of(A, B)),
    ];

    [Fact]
    public void Every_partial_sync_message_round_trips()
    {
        foreach (var message in All)
        {
            byte[] bytes = BytesOf(message);
            Assert.True(PartMessage.TryRead(bytes, out var read, out var why), $"{message}: {why}");
            Assert.Equal(message.GetType(), read.GetType());
            Assert.Equal(bytes, BytesOf(read));
            Assert.Equal(message is PartMessage.Answer or PartMessage.Claim or PartMessage.Covered or PartMessage.Decline, PartMessage.IsForPart(bytes));
        }
    }

    [Fact]
    public void Partial_sync_messages_have_the_documented_byte_format()
    {
        string a = Convert.ToHexStringLower(A.ToBytes());
        Assert.Equal("0401", Hex(new PartMessage.Follow()));
        Assert.Equal($"040301{a}066669656c6473000166027570", Hex(new PartMessage.Ask(1, A, "fields", new StateRange.Keys("f"u8.ToArray(), "up"u8.ToArray()))));
        Assert.Equal($"0403ac02{a}05" + "6974656d73" + "0164", Hex(new PartMessage.Ask(300, A, "items", new StateRange.Last(100))));
        Assert.Equal($"040301{a}05" + "6974656d73" + "02030a", Hex(new PartMessage.Ask(1, A, "items", new StateRange.Places(3, 10))));
        Assert.Equal($"040901{a}05" + "6974656d73" + "0164" + $"01{a}", Hex(new PartMessage.AskChanges(1, A, "items", new StateRange.Last(100), Position.Of(A))));
        Assert.Equal("04050201", Hex(new PartMessage.Decline(2, DeclineReason.TooLong)));
        Assert.Equal($"040602{a}01{a}", Hex(new PartMessage.Covers(2, A, [A])));
        Assert.Equal("0407020100000000000000", Hex(new PartMessage.Covered(2, 1)));
        Assert.Equal($"040801{a}", Hex(new PartMessage.Stands(Position.Of(A))));
    }

    [Fact]
    public void Parsing_corrupted_partial_sync_messages_never_throws()
    {
        var random = new Random(18);
        byte[][] good = [.. All.Select(BytesOf)];
        for (int i = 0; i < 40_000; i++)
        {
            byte[] bytes = [.. good[random.Next(good.Length)]];
            for (int changes = random.Next(4); changes >= 0; changes--) bytes[random.Next(1, bytes.Length)] = (byte)random.Next(256);
            if (random.Next(3) == 0) bytes = bytes[..random.Next(bytes.Length)];
            if (random.Next(5) == 0) bytes = [.. bytes, (byte)random.Next(256)];
            if (!PartMessage.TryRead(bytes, out var read, out var why)) Assert.NotEqual(default, why);
            else if (read is PartMessage.Ask { Range: StateRange.Keys(var from, var upTo) }) Assert.True(from.Span.SequenceCompareTo(upTo.Span) <= 0);
        }
    }

    [Fact]
    public void A_collection_name_that_is_not_valid_UTF8_is_refused()
    {
        byte[] bytes = BytesOf(new PartMessage.Ask(1, A, "items", StateRange.All));
        bytes[bytes.AsSpan().IndexOf("items"u8)] = 0xc0;
        Assert.False(PartMessage.TryRead(bytes, out _, out var why));
        Assert.Equal(RejectCode.Malformed, why.Code);
    }

    [Fact]
    public void Proofs_larger_than_the_limit_or_than_their_declared_length_are_refused()
    {
        byte[] bytes = BytesOf(new PartMessage.Answer(1, new byte[PartMessage.ProofBytesMax]));
        Assert.True(PartMessage.TryRead(bytes, out _, out _));
        Assert.False(PartMessage.TryRead(BytesOf(new PartMessage.Answer(1, new byte[PartMessage.ProofBytesMax + 1])), out _, out var why));
        Assert.Equal(RejectCode.OverLimit, why.Code);
        bytes[3]--;   // the length is the number after the answer's own
        Assert.False(PartMessage.TryRead(bytes, out _, out _));
    }

    private static string Hex(PartMessage message) => Convert.ToHexStringLower(BytesOf(message));

    private static byte[] BytesOf(PartMessage message)
    {
        var buffer = new JsonBuffer();
        message.Write(buffer);
        return buffer.Written.ToArray();
    }
}
