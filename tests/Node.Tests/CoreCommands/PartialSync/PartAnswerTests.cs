using System.Text.Json;
using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands.Parts;

/// <summary>Commands on a part of a map do what they say, and say that the rest is not here.</summary>
public sealed class PartAnswerTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_partial_copy_removes_only_its_own_rows_and_reading_commands_warn_that_it_is_partial()
    {
        using DataFolder desk = new(), phone = new();
        await Do(desk, "import", desk.Write("costs.csv", "id,total\nann,10\nbob,20\nzoe,900\n"));
        string id = (await Show(desk, "costs")).GetProperty("id").GetString()!;
        await using var serving = desk.StartHere("serve", "--listen", "ws://127.0.0.1:0", "--json");
        using var listening = JsonDocument.Parse(await serving.LineWithAsync("listening"));
        string address = listening.RootElement.GetProperty("addresses")[0].GetString()!;
        await Do(phone, "join", id, "--peer", address, "--name", "costs", "--part", "items a..c", "--until-synced");

        await Fails(phone, ExitCode.Refused, "not removed: zoe: it is not in this partial copy (items a..c)", "remove", "costs", "zoe");
        await Do(phone, "remove", "costs", "bob");
        await Do(phone, "join", "costs", "--peer", address, "--until-synced");
        var left = await desk.HhsAsync("query", "select key from costs order by 1", "--json");
        Assert.Equal(["ann", "zoe"], left.Json.Select(row => row.GetProperty("key").GetString()));
        Assert.DoesNotContain("part", left.Errors, StringComparison.Ordinal);

        string tables = Path.Combine(phone.Path, "costs.db");
        string[][] reading =
        [
            ["query", "select sum(total) from costs"], ["export", "costs"], ["create", "record", "copy", "--from", "costs", "--accept-loss"],
            ["tables", "add", "costs", "--to", tables], ["tables"],
        ];
        await Fails(phone, ExitCode.Failed, "add --accept-loss", "create", "record", "copy", "--from", "costs");
        foreach (string[] command in reading) await Fails(phone, ExitCode.Ok, "(items a..c), so only a part of the object is", command);
    }
}
