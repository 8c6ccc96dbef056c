using System.Globalization;
using System.Text;
using System.Text.Json;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;

namespace Hhs.Protocols.Tests.Tracker;

public sealed class TrackerCodecTests
{
    private static readonly string Key = ContentHash.Of([1]).ToString();

    /// <summary>What the original's client and tracker said to each other, in order.</summary>
    internal static IEnumerable<(string From, string Text)> Captured() =>
        JsonDocument.Parse(File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Vectors", "sync_messages.json"))).RootElement.GetProperty("tracker").EnumerateArray()
            .Where(step => step.TryGetProperty("raw", out _)).Select(step => (step.GetProperty("from").GetString()!, step.GetProperty("raw").GetString()!));

    [Fact]
    public void Captured_TypeScript_tracker_messages_round_trip_byte_for_byte()
    {
        int same = 0;
        foreach (var (from, text) in Captured())
        {
            // Not to be read: what is no request, what the original answers to it, times that are missing, and texts for numbers.
            if (text is "" or "not json" or "{\"type\":\"nope\"}" or "{\"type\":\"announce\"}" || text.Contains("null", StringComparison.Ordinal) || text.Contains("{\"topic\":\"t2\"}", StringComparison.Ordinal)) continue;
            string expected = text.Replace("\"300\"", "300", StringComparison.Ordinal).Replace(",\"schemes\":[]", "", StringComparison.Ordinal);
            Assert.Equal(expected, from == "client" ? Write(Request(text)) : Write(Response(text)));
            same++;
        }
        Assert.Equal(30, same);
    }

    [Fact]
    public void Random_tracker_requests_round_trip_to_the_same_bytes()
    {
        var random = new Random(11);
        for (int i = 0; i < 500; i++)
        {
            string request = Write(SomeRequest(random));
            Assert.Equal(request, Write(Request(request)));
        }
    }

    [Theory]
    [InlineData("not json", RejectCode.Malformed)]
    [InlineData("[]", RejectCode.Malformed)]
    [InlineData("{}", RejectCode.Malformed)]
    [InlineData("{\"type\":7}", RejectCode.Malformed)]
    [InlineData("{\"type\":\"nope\"}", RejectCode.Unsupported)]
    [InlineData("{\"type\":\"announce\"}", RejectCode.Malformed)]
    [InlineData("{\"type\":\"announce\",\"entries\":[{\"topic\":\"t\"}],\"peer\":PEER}", RejectCode.Malformed)]
    [InlineData("{\"type\":\"announce\",\"entries\":[{\"topic\":\"t\",\"ttl\":\"NaN\"}],\"peer\":PEER}", RejectCode.Malformed)]
    [InlineData("{\"type\":\"announce\",\"entries\":[{\"topic\":\"t\",\"ttl\":1e999}],\"peer\":PEER}", RejectCode.Malformed)]
    [InlineData("{\"type\":\"announce\",\"entries\":[{\"topic\":\"\",\"ttl\":60}],\"peer\":PEER}", RejectCode.Malformed)]
    [InlineData("{\"type\":\"announce\",\"entries\":[null],\"peer\":PEER}", RejectCode.Malformed)]
    [InlineData("{\"type\":\"announce\",\"entries\":[],\"peer\":{\"keyId\":\"short\",\"addresses\":[]}}", RejectCode.Malformed)]
    [InlineData("{\"type\":\"announce\",\"entries\":[],\"peer\":{\"keyId\":\"KEY\",\"addresses\":[\"no scheme\"]}}", RejectCode.Malformed)]
    [InlineData("{\"type\":\"announce\",\"entries\":[],\"peer\":{\"keyId\":\"KEY\",\"addresses\":[\"ws://a b\"]}}", RejectCode.Malformed)]
    [InlineData("{\"type\":\"query\",\"topics\":\"t\"}", RejectCode.Malformed)]
    [InlineData("{\"type\":\"query\",\"topics\":[\"t\"],\"schemes\":[\"WS\"]}", RejectCode.Malformed)]
    [InlineData("{\"type\":\"leave\",\"topics\":[1]}", RejectCode.Malformed)]
    public void Parsing_refuses_a_malformed_tracker_request(string text, RejectCode code)
    {
        text = text.Replace("PEER", "{\"keyId\":\"KEY\",\"addresses\":[\"ws://h:1\"]}", StringComparison.Ordinal).Replace("KEY", Key, StringComparison.Ordinal);
        Assert.False(TrackerRequest.TryDecode(Encoding.UTF8.GetBytes(text), out _, out var why));
        Assert.Equal(code, why.Code);
    }

    [Theory]
    [InlineData("\"\"", false)]
    [InlineData("7", false)]
    [InlineData("[]", false)]
    [InlineData("\"x\"", true)]
    [InlineData("\"64\"", true)]
    [InlineData("\"65\"", false)]
    public void A_tracker_instance_id_that_is_not_a_string_of_1_to_64_characters_gets_an_error_response(string json, bool isOne)
    {
        json = json is "\"64\"" or "\"65\"" ? $"\"{new string('x', int.Parse(json.Trim('"'), CultureInfo.InvariantCulture))}\"" : json;
        foreach (string request in (string[])[$"{{\"type\":\"leave\",\"topics\":[\"t\"],\"instance\":{json}}}", $"{{\"type\":\"announce\",\"entries\":[],\"peer\":{{\"keyId\":\"{Key}\",\"addresses\":[]}},\"instance\":{json}}}"])
        {
            if (isOne) Assert.Equal(request, Write(Request(request)));
            else
            {
                Assert.False(TrackerRequest.TryDecode(Encoding.UTF8.GetBytes(request), out _, out var why));
                Assert.Equal("{\"type\":\"error\",\"message\":\"instance must be a string of 1 to 64 characters\"}", Write(TrackerResponse.ForInvalidRequest(why)));
            }
        }
    }

    [Fact]
    public void A_new_tracker_instance_id_is_eight_random_bytes_in_URL_safe_Base64()
    {
        string instance = TrackerRequest.NewInstance(new TestRandom(1));
        Assert.Matches("^[A-Za-z0-9_-]{11}$", instance);
        Assert.NotEqual(instance, TrackerRequest.NewInstance(new TestRandom(2)));
    }

    [Theory]
    [InlineData("topics", 1024)]
    [InlineData("addresses", 8)]
    [InlineData("schemes", 16)]
    [InlineData("topic", 128)]
    [InlineData("address", 256)]
    public void Each_limit_of_a_tracker_request_allows_its_maximum_and_refuses_one_more(string what, int bound)
    {
        Assert.True(TrackerRequest.TryDecode(Encoding.UTF8.GetBytes(Of(what, bound)), out _, out var why), why.Detail);
        Assert.False(TrackerRequest.TryDecode(Encoding.UTF8.GetBytes(Of(what, bound + 1)), out _, out why));
        Assert.Contains(why.Code, (RejectCode[])[RejectCode.OverLimit, RejectCode.Malformed]);

        static string Of(string what, int n) => what switch
        {
            "topics" => $"{{\"type\":\"leave\",\"topics\":[{Many("\"t\"", n)}]}}",
            "addresses" => $"{{\"type\":\"announce\",\"entries\":[],\"peer\":{{\"keyId\":\"{Key}\",\"addresses\":[{Many("\"ws://h:1\"", n)}]}}}}",
            "schemes" => $"{{\"type\":\"query\",\"topics\":[],\"schemes\":[{Many("\"ws\"", n)}]}}",
            "topic" => $"{{\"type\":\"leave\",\"topics\":[\"{new string('t', n)}\"]}}",
            _ => $"{{\"type\":\"announce\",\"entries\":[],\"peer\":{{\"keyId\":\"{Key}\",\"addresses\":[\"ws://{new string('h', n - 5)}\"]}}}}",
        };

        static string Many(string item, int n) => string.Join(',', Enumerable.Repeat(item, n));
    }

    [Fact]
    public void An_oversized_tracker_request_or_response_is_refused_before_parsing()
    {
        Assert.False(TrackerRequest.TryDecode(new byte[TrackerLimits.RequestBytesMax + 1], out _, out var why));
        Assert.Equal(RejectCode.OverLimit, why.Code);
        Assert.False(TrackerResponse.TryDecode(new byte[TrackerLimits.ResponseBytesMax + 1], out _, out why));
        Assert.Equal(RejectCode.OverLimit, why.Code);
    }

    [Fact]
    public void Parsing_a_tracker_response_skips_invalid_peers_and_truncates_oversized_fields()
    {
        string bad = string.Join(',', "7", "{}", "{\"keyId\":\"x\",\"addresses\":[\"ws://h:1\"]}", $"{{\"keyId\":\"{Key}\",\"addresses\":[]}}", $"{{\"keyId\":\"{Key}\",\"addresses\":\"ws://h:1\"}}");
        string many = string.Join(',', Enumerable.Range(0, 50).Select(i => $"\"ws://h:{i}\""));
        var answer = Assert.IsType<TrackerResponse.QueryResponse>(Response(
            $"{{\"type\":\"query_response\",\"results\":{{\"t\":[{bad},{{\"keyId\":\"{Key}\",\"addresses\":[\"\\u0007\",5,{many}]}}]}}}}"));
        var peer = Assert.Single(Assert.Single(answer.Results).Peers);
        Assert.Equal(Key, peer.KeyId.ToString());
        Assert.Equal(Enumerable.Range(0, TrackerLimits.AddressesMax).Select(i => $"ws://h:{i}"), peer.Addresses);

        string crowd = string.Join(',', Enumerable.Range(0, 3000).Select(i => $"{{\"keyId\":\"{ContentHash.Of(BitConverter.GetBytes(i))}\",\"addresses\":[\"ws://h:1\"]}}"));
        answer = Assert.IsType<TrackerResponse.QueryResponse>(Response($"{{\"type\":\"query_response\",\"results\":{{\"t\":[{crowd}]}}}}"));
        Assert.Equal(TrackerLimits.PeersReadMax, Assert.Single(answer.Results).Peers.Count);
        Assert.Equal("a?[31m?b", Assert.IsType<TrackerResponse.Error>(Response("{\"type\":\"error\",\"message\":\"a\\u001b[31m\\nb\"}")).Message);
        Assert.Equal(TrackerLimits.ErrorCharsMax, Assert.IsType<TrackerResponse.Error>(Response($"{{\"type\":\"error\",\"message\":\"{new string('x', 5000)}\"}}")).Message.Length);
    }

    [Theory]
    [InlineData("{\"type\":\"announce_ack\"}")]
    [InlineData("{\"type\":\"announce_ack\",\"ttls\":[null]}")]
    [InlineData("{\"type\":\"announce_ack\",\"ttls\":[\"60\"]}")]
    [InlineData("{\"type\":\"query_response\",\"results\":[]}")]
    [InlineData("{\"type\":\"query_response\",\"results\":{\"t\":{}}}")]
    [InlineData("{\"type\":\"announce\"}")]
    [InlineData("")]
    public void Parsing_refuses_a_malformed_tracker_response(string text)
    {
        Assert.False(TrackerResponse.TryDecode(Encoding.UTF8.GetBytes(text), out _, out var why));
        Assert.NotEqual("", why.Detail);
    }

    private static TrackerRequest SomeRequest(Random random)
    {
        string[] topics = [.. Enumerable.Range(0, random.Next(6)).Select(_ => Topic(random))];
        return random.Next(3) switch
        {
            0 => new TrackerRequest.Announce(
                [.. topics.Select(t => new AnnouncedTopic(t, random.NextDouble() * 1000))],
                new(KeyId.Parse(Key), [.. Enumerable.Range(0, random.Next(4)).Select(i => $"wss://h{i}.example:4{i}/")])) { Instance = random.Next(2) == 0 ? null : Topic(random) },
            1 => new TrackerRequest.Leave(topics) { Instance = random.Next(2) == 0 ? null : Topic(random) },
            _ => new TrackerRequest.Query(topics, random.Next(2) == 0 ? [] : ["ws", "wss"]),
        };
    }

    private static string Topic(Random random) => random.Next(3) switch
    {
        0 => ContentHash.Of([(byte)random.Next(256)]).ToString(),
        1 => "\"\\\u0001\u00e9\u20ac\ud83d\ude00",
        _ => "topic",
    };

    private static TrackerRequest Request(string text)
    {
        Assert.True(TrackerRequest.TryDecode(Encoding.UTF8.GetBytes(text), out var request, out var why), $"{why}: {text}");
        return request;
    }

    private static TrackerResponse Response(string text)
    {
        Assert.True(TrackerResponse.TryDecode(Encoding.UTF8.GetBytes(text), out var response, out var why), $"{why}: {text}");
        return response;
    }

    internal static string Write(TrackerRequest request)
    {
        var buffer = new JsonBuffer();
        request.Write(buffer);
        return Encoding.UTF8.GetString(buffer.Written);
    }

    internal static string Write(TrackerResponse response)
    {
        var buffer = new JsonBuffer();
        response.Write(buffer);
        return Encoding.UTF8.GetString(buffer.Written);
    }
}
