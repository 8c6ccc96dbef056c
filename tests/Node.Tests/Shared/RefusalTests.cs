using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands;

/// <summary>Refusals are short, and options that would do nothing or do harm are refused.</summary>
public sealed class RefusalTests
{
    [Fact]
    public async Task A_refusal_repeats_only_the_beginning_of_a_long_value()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        string words = string.Concat(Enumerable.Repeat("two\twords ", 500)), card = (await data.HhsAsync("id", "--card")).Output.Trim();
        await ShortAsync("at most 1048576 bytes", "add", "s", new string('x', 1_100_000));
        await ShortAsync("does not exist in the set", "remove", "s", "--json-element", $"[ \"{card}\" ]");
        await ShortAsync("is not JSON", "add", "s", "--json-element", words);
        await ShortAsync("has no operation", "do", "s", words);
        await ShortAsync("must be a whole number", "inc", "s", words);
        await ShortAsync("is not a key id", "join", "s", $"--peer={card}@ws://127.0.0.1:1");
        await ShortAsync("that is a card, not a key id", "offer", "s", card);

        async Task ShortAsync(string says, params string[] command)
        {
            string errors = (await data.HhsAsync(command)).Errors;
            Assert.Contains(says, errors, StringComparison.Ordinal);
            Assert.InRange(errors.Length, 1, 400);
        }
    }

    [Fact]
    public async Task Library_errors_on_the_command_line_suggest_an_hhs_command()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        await Fails(data, ExitCode.BadInput, "as 'hhs id' shows them", "join", "s", "--peer=key@ws://127.0.0.1:1");
        Assert.Contains("'hhs create ... --private'", (await data.HhsAsync("members", "s")).Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_create_command_refuses_a_seed_for_an_encrypted_object_and_a_caps_option_that_names_no_permissions_object()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        await Fails(data, ExitCode.BadInput, "--private and --seed exclude each other", "create", "text", "diary", "--private", "--seed", "x");
        await Fails(data, ExitCode.BadInput, "--caps 's' is not a permissions object", "create", "set", "t", "--caps", "s", "--require", "add=write");
        Assert.Single((await data.HhsAsync("list", "--json")).Json);
    }
}
