using System.IO.Compression;
using System.Security.Cryptography;
using System.Text.Json.Nodes;

namespace Hhs.Node.Tests;

/// <summary>The data folder of each release, with every kind of object, shows what that release showed.</summary>
/// <remarks>
/// A release's file in <c>ReleasedStores</c> has a folder, and its output in <c>expected.txt</c>. A line <c>== TITLE</c> begins the output of a command.
/// Today's JSON may have more fields. The keys in these folders protect nothing.
/// </remarks>
[Trait("Category", "Long")]
public sealed class ReleasedStoreTests : IDisposable
{
    private readonly DataFolder _data = new();

    public void Dispose() => _data.Dispose();

    [Fact(Timeout = Hang.Test)]
    public Task The_store_of_the_previous_release_opens_with_all_its_data() => AssertUnchangedAsync("3fb3bdd93");

    [Theory(Timeout = Hang.Test)]
    [InlineData("0e7bc9d"), InlineData("6171b5a"), InlineData("3dc5460f"), InlineData("b3dc385e"), InlineData("0bc3fe50"), InlineData("c818b2a0")]
    [InlineData("3a9af6486"), InlineData("07391fb28")]
    public Task The_store_of_an_older_release_opens_with_all_its_data(string release) => AssertUnchangedAsync(release);

    private async Task AssertUnchangedAsync(string release)
    {
        await ZipFile.ExtractToDirectoryAsync(Path.Join(AppContext.BaseDirectory, "ReleasedStores", $"{release}.zip"), _data.Path);
        string output = WithTodaysRuleSets(await File.ReadAllTextAsync(Path.Join(_data.Path, "expected.txt")));
        foreach (string[] section in $"\n{output}".Split("\n== ").Skip(1).Select(Lines))
        {
            var (title, expected) = (section[0], section[1..]);
            string[] actual = await ShowAsync(title.Split(' '));
            Assert.True(expected.Length == actual.Length, $"{title}: {expected.Length} lines became {actual.Length}");
            foreach (var (before, now) in expected.Zip(actual)) Assert.True(IsKept(before, now), $"{title}: {before} became {now}");
        }
    }

    private async Task<string[]> ShowAsync(string[] title) => title switch
    {
        ["list"] => [.. (await RunAsync("list", "--json")).Order(StringComparer.Ordinal)],
        ["verify"] => await RunAsync("verify", "--json"),
        ["members", var name] => await RunAsync("members", name, "--json"),
        ["words"] => Lines((await _data.HhsAsync("id", "--words")).Output),   // It then fails, because nobody confirms the words.
        ["history"] => await RunAsync("history", "minutes", "--json"),
        ["export"] => await RunAsync("export", "products"),
        ["files", var name] => await HashAttachmentsAsync(name),
        _ => [.. await RunAsync("show", title[0], "--json"), .. await RunAsync("log", title[0], "--json")],
    };

    // In the format of sha256sum.
    private async Task<string[]> HashAttachmentsAsync(string name)
    {
        var folder = Directory.CreateDirectory(Path.Join(_data.Path, $"files of {name}"));
        await RunAsync("fetch", name, "--all", "--to", folder.FullName);
        var files = folder.GetFiles().OrderBy(file => file.Name, StringComparer.Ordinal);
        return [.. files.Select(file => $"{Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(file.FullName)))}  {file.Name}")];
    }

    private async Task<string[]> RunAsync(params string[] arguments)
    {
        var outcome = await _data.HhsAsync(arguments);
        Assert.True(outcome.Code == 0, $"hhs {string.Join(' ', arguments)}: {outcome.Errors}");
        return Lines(outcome.Output);
    }

    // The rule set 662b96b is named v0.1.0, and no rule set is assumed.
    private static string WithTodaysRuleSets(string output) => output
        .Replace("\"version\":\"662b96b\"", "\"version\":\"v0.1.0\"", StringComparison.Ordinal)
        .Replace(",\"assumed\":true", "", StringComparison.Ordinal)
        .Replace(",\"assumed\":false", "", StringComparison.Ordinal);

    private static string[] Lines(string text) => text.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);

    private static bool IsKept(string before, string now) => before.StartsWith('{') ? IsKept(JsonNode.Parse(before), JsonNode.Parse(now)) : before == now;

    private static bool IsKept(JsonNode? before, JsonNode? now) => (before, now) switch
    {
        (JsonObject old, JsonObject current) => old.All(field => current.TryGetPropertyValue(field.Key, out var value) && IsKept(field.Value, value)),
        (JsonArray old, JsonArray current) => old.Count == current.Count && old.Zip(current).All(pair => IsKept(pair.First, pair.Second)),
        _ => JsonNode.DeepEquals(before, now),
    };
}
