using System.Text;
using System.Text.RegularExpressions;
using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

/// <summary>Calls of all kinds about an object of each type, by a seed, and what they answer.</summary>
internal static partial class RandomCalls
{
    /// <summary>The types, and the names of the objects.</summary>
    public static readonly string[] Types = ["capabilities", "counter", "growset", "list", "log", "map", "record", "register", "set", "space", "text"];

    /// <summary>What is called, and the arguments as JSON.</summary>
    public static IReadOnlyList<(string Type, string Call, string Arguments)> Of(int seed, int count)
    {
        var random = new Random(seed);
        var calls = new List<(string, string, string)> { ("space", "space.add", """{"name":"stock","type":"counter","seed":"stock"}""") };
        while (calls.Count < count)
        {
            string type = Types[random.Next(Types.Length)];
            string[] some = random.Next(10) == 0 ? ["object.status {}"] : About(type, calls.Count, random.Next(6), random.Next(4));
            string[] one = some[random.Next(some.Length)].Split(' ', 2);
            calls.Add((type, one[0].Contains('.', StringComparison.Ordinal) ? one[0] : $"{type}.{one[0]}", one[1]));
        }
        return calls;
    }

    /// <summary>Opens the objects; answers their ids.</summary>
    public static async Task<IReadOnlyDictionary<string, Literal>> OpenAsync(LoopPeer peer)
    {
        var ids = new Dictionary<string, Literal>(StringComparer.Ordinal);
        foreach (string type in Types) ids[type] = ((Literal.Map)await CallTable.InvokeAsync(peer, "peer.named", Literal.Map.Of(("name", type), ("type", type == "map" ? "record" : type))))["id"]!;
        return ids;
    }

    /// <summary>Calls, and answers what a page reads, without the names of entries.</summary>
    public static async Task<string> DoAsync(LoopPeer peer, Literal id, string call, string arguments)
    {
        try
        {
            Assert.True(LiteralReader.TryRead(Encoding.UTF8.GetBytes(arguments), out var read, out var why), why.Detail);
            var answer = await CallTable.InvokeAsync(peer, call, Literal.Map.FromPairs([new("id", id), .. ((Literal.Map)read).Entries.ToArray()]));
            return WithoutNames(Encoding.UTF8.GetString(ItemJson.Write(JsonText.Write(answer))));
        }
        catch (HhsException refused)
        {
            return refused.Why.Code.ToString();
        }
    }

    public static string WithoutNames(string answer) => Hash().Replace(answer, "*");

    private static string[] About(string type, int i, int place, int few) => type switch
    {
        "capabilities" => [$$$"""define {"capability":"c{{{i}}}"}""", "all {}"],
        "counter" => [$$$"""add {"amount":{{{few}}}}""", "value {}"],
        "growset" => [$$$"""add {"elements":[{{{i}}},{{{few}}}]}""", "all {}"],
        "list" => [$$$"""insert {"index":{{{place}}},"items":[{{{i}}},{{{few}}}]}""", $$$"""delete {"index":{{{place}}},"count":{{{few}}}}""", $$$"""move {"from":{{{place}}},"before":{{{few}}}}""", "all {}"],
        "log" => [$$$"""append {"value":{{{i}}}}""", $$$"""all {"skip":{{{i / 20}}}}"""],
        "map" => [.. from what in (string[])["put", "update"] select $$$"""{{{what}}} {"key":"{{{few}}}","item":{"n":{{{place}}},"{{{few}}}":{{{i}}}}}""", $$$"""remove {"key":"{{{few}}}"}""", $$$"""get {"key":"{{{few}}}"}""", "all {}",
            $$$"""increment {"key":"{{{few}}}","amounts":{"n":{{{place}}}}}""", $$$"""save {"key":"{{{few}}}","item":{"n":{{{i}}}},"versionIn":"v"}""",
            .. from what in (string[])["find", "count"] select $$$"""{{{what}}} {"query":{"orderBy":"n","skip":{{{few}}}}}"""],
        "record" => [$$$"""set {"fields":{"n":{{{i}}},"{{{few}}}":{{{place}}}}}""", $$$"""remove {"fields":["{{{few}}}"]}""", "all {}"],
        "register" => [$$$"""set {"value":{{{i}}}}""", "clear {}", "value {}"],
        "set" => [.. from what in (string[])["add", "remove", "has"] select $$$"""{{{what}}} {"element":{{{few}}}}""", "all {}"],
        "space" => [$$$"""transact {"require":[["stock","atLeast","{{{few}}}"]],"do":[["stock","add",{{{(few == 0 ? 5 : -few)}}}]]}""", "all {}"],
        _ => [$$$"""insert {"index":{{{place}}},"text":"{{{i}}} "}""", $$$"""delete {"index":{{{place}}},"count":{{{few}}}}""", "all {}"],
    };

    [GeneratedRegex("[A-Za-z0-9+/]{43}=|[A-Za-z0-9_-]{43}")]
    private static partial Regex Hash();
}
