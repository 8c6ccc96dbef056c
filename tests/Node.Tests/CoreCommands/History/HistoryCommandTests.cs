using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands;

public sealed class HistoryCommandTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_history_command_lists_changes_with_authors_and_times_and_shows_the_differences_of_one_change()
    {
        using var data = new DataFolder();
        string ann = data.Write("ann.conf", "hhs.name = \"Ann\\u001b[2J\""), bob = data.Write("bob.conf", "hhs { name = Bob, times = off }");
        await Do(data, "create", "set", "shopping");
        Assert.Equal("no changes yet", (await data.HhsAsync("history", "shopping")).Output.Trim());
        await Do(data, "add", "shopping", "milk", "--config", ann);
        await Do(data, "remove", "shopping", "milk", "--config", bob);
        await Do(data, "add", "shopping", "tea\u001b[H", "--config", bob);

        string listed = (await data.HhsAsync("history", "shopping")).Output.ReplaceLineEndings("\n");
        Assert.Matches(@"^when +who +entries +entry\n\? +Bob +2 +\S{8}\n20\d\d-\d\d-\d\d \d\d:\d\d +Ann\[2J +1 +\S{8}\n$", listed);
        var json = (await data.HhsAsync("history", "shopping", "--json")).Json;
        Assert.Equal(json[1].GetProperty("version").GetRawText(), json[0].GetProperty("before").GetRawText());
        Assert.Equal("""[{"name":"Bob","keyId":null}]""", json[0].GetProperty("by").GetRawText());
        string shown = (await data.HhsAsync("history", "shopping", json[0].GetProperty("entry").GetString()![..8])).Output.ReplaceLineEndings("\n");
        Assert.Matches(@"\nat +removed +added\n +milk\n +tea\\u001b\[H\n$", shown);
        await Fails(data, ExitCode.Refused, "is not an entry of a change", "history", "shopping", "nothing~");
    }

    // The first command tells its time and the second does not, so that they are two changes.
    [Theory(Timeout = Hang.Test)]
    [InlineData("text", "insert it 0 hello", "delete it 1 3", """[{"at":"1","removed":"ell","added":null}]""")]
    [InlineData("text --private", "insert it 0 hello", "insert it 5 !", """[{"at":"5","removed":null,"added":"!"}]""")]
    [InlineData("list", "insert it 0 a b", "delete it 1", """[{"at":"1","removed":"b","added":null}]""")]
    [InlineData("log", "add it a", "add it b", """[{"at":"1","removed":null,"added":"b"}]""")]
    [InlineData("growset", "add it a", "add it b", """[{"at":"","removed":null,"added":"b"}]""")]
    [InlineData("counter", "inc it 2", "inc it 3", """[{"at":"","removed":"2","added":"5"}]""")]
    [InlineData("register", "set it a", "set it b", """[{"at":"","removed":"a","added":"b"}]""")]
    [InlineData("register", "set it a", "set it a", "[]")]
    [InlineData("record", "set it n a", "set it n b", """[{"at":"n","removed":"a","added":"b"}]""")]
    public async Task The_history_command_shows_the_differences_of_a_change_for_each_data_type(string type, string first, string second, string differences)
    {
        using var data = new DataFolder();
        await Do(data, ["create", .. type.Split(' '), "it"]);
        await Do(data, first.Split(' '));
        await Do(data, [.. second.Split(' '), "--config", data.Write("quiet.conf", "hhs.times = off")]);
        string entry = (await data.HhsAsync("history", "it", "--json")).Json[0].GetProperty("entry").GetString()!;
        Assert.Equal(differences, (await data.HhsAsync("history", "it", entry, "--json")).Json[0].GetProperty("differences").GetRawText());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_history_command_shows_a_changed_map_item_whole_before_and_after_the_change()
    {
        using var data = new DataFolder();
        await Do(data, "import", data.Write("people.csv", "key,Paid\nann,no\nbob,no\n"));
        await Do(data, "set", "people", "ann/Paid", "maybe", "--config", data.Write("quiet.conf", "hhs.times = off"));
        string entry = (await data.HhsAsync("history", "people", "--json")).Json[0].GetProperty("entry").GetString()!;
        Assert.Matches("""ann +\{"Paid":"no"\} +\{"Paid":"maybe"\}\s*$""", (await data.HhsAsync("history", "people", entry)).Output);
    }
}
