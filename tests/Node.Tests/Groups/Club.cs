using System.Text.Json;

namespace Hhs.Node.Tests.Groups;

/// <summary>The commands that the tests of groups share. Each folder calls its group "club".</summary>
internal static class Club
{
    public const string Rules = """
        { "amend": { "Only an owner changes the rules.": "right == 'own'" },
          "maps": { "Seats": { "fields": { "name": "string" }, "add": {}, "remove": { "Ask a manager.": "right != 'write'" } } } }
        """;

    /// <summary>Runs a command that must succeed, and returns its lines of JSON.</summary>
    public static async Task<IReadOnlyList<JsonElement>> JsonAsync(this DataFolder folder, params string[] arguments)
    {
        var outcome = await folder.HhsAsync([.. arguments, "--json"]);
        Assert.True(outcome.Code == 0, $"{string.Join(' ', arguments)}: {outcome.Errors}");
        return outcome.Json;
    }

    /// <summary>Runs a command, checks its exit code, and returns all that it has printed.</summary>
    public static async Task<string> SaysAsync(this DataFolder folder, int code, params string[] arguments)
    {
        var outcome = await folder.HhsAsync(arguments);
        Assert.True(outcome.Code == code, $"{string.Join(' ', arguments)}: exit code {outcome.Code}: {outcome.Output}{outcome.Errors}");
        return outcome.Output + outcome.Errors;
    }

    public static async Task<string> FoundAsync(this DataFolder folder, params string[] options) =>
        (await folder.JsonAsync(["create", "group", "club", "--rules", folder.Write("rules.json", Rules), .. options]))[0].Text("id");

    public static async Task<string> InviteAsync(this DataFolder folder, params string[] options) =>
        (await folder.JsonAsync(["share", "club", "--write", .. options]))[0].Text("invitation");

    public static Task JoinAsync(this DataFolder folder, string invitation) => folder.JsonAsync("join", invitation, "--name", "club", "--until-synced");

    /// <summary>Takes a seat if it is free, and returns the write's id.</summary>
    public static async Task<string> BookAsync(this DataFolder folder, string seat, string name) =>
        (await folder.JsonAsync("tx", "club", "--require", $"Seats absent {seat}", "--do", $$"""Seats put {{seat}} {"name":"{{name}}"}"""))[0].Text("entry");

    public static async Task<JsonElement> StatusAsync(this DataFolder folder) => (await folder.JsonAsync("group", "status", "club"))[0];

    /// <summary>Returns "live", "void" or "pending", and whether that is final.</summary>
    public static async Task<(string Fate, bool IsFinal)> FateAsync(this DataFolder folder, string entry)
    {
        var explanation = (await folder.JsonAsync("explain", "club", entry))[0];
        return (explanation.Text("fate"), explanation.GetProperty("final").GetBoolean());
    }

    public static string AddressIn(string listening) => JsonElement.Parse(listening).GetProperty("addresses")[0].GetString()!;

    public static string Text(this JsonElement line, string name) => line.GetProperty(name).GetString()!;
}
