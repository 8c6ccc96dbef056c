using System.Runtime.CompilerServices;
using Hhs.Actors.Tests.Samples;
using Hhs.Model.Types;
using static Hhs.Node.Tests.Commands.TypeCommandsTests;

namespace Hhs.Node.Tests.Commands;

/// <summary>A type that is registered, and of which no command knows anything.</summary>
public sealed class NewTypeTests
{
    [Fact]
    public async Task A_custom_data_type_can_be_created_written_shown_and_exported_by_the_standard_commands()
    {
        using var data = new DataFolder();
        await Do(data, "create", "scores", "chess");
        await Do(data, "do", "chess", "report", "1200");
        await Do(data, "do", "chess", "report", "1450");
        Assert.Equal("[1450,1200]", (await Show(data, "chess")).GetProperty("scores").GetRawText());
        Assert.Contains("2 scores; 3 entries", (await data.HhsAsync("show", "chess")).Output, StringComparison.Ordinal);
        Assert.Equal(["score", "1450", "1200"], (await data.HhsAsync("export", "chess")).Output.Split(["\r\n", "\n"], StringSplitOptions.RemoveEmptyEntries));
        await Fails(data, ExitCode.BadInput, "a scores has no operation 'win 1'; it has report N", "do", "chess", "win", "1");
        await Fails(data, ExitCode.BadInput, "is a scores: 'hhs add' is for a set", "add", "chess", "1");
        await Do(data, "create", "record", "club");
        await Do(data, "add", "club", "open=scores");
        Assert.Contains("(scores ", (await data.HhsAsync("show", "club")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_custom_data_type_can_be_used_in_a_transaction_space_with_its_operations_and_conditions()
    {
        using var data = new DataFolder();
        await Do(data, "create", "space", "club");
        await Do(data, "member", "club", "chess", "scores");
        await Do(data, "tx", "club", "--do", "chess report 1200");
        await Do(data, "tx", "club", "--require", "chess atLeast 1000", "--do", "chess report 1450");
        await Fails(data, ExitCode.Refused, "does not hold: chess atLeast 2000", "tx", "club", "--require", "chess atLeast 2000", "--do", "chess report 2001");
        Assert.Equal("[1450,1200]", (await Show(data, "club")).GetProperty("members")[0].GetProperty("value").GetRawText());
        Assert.Contains("1450, 1200", (await data.HhsAsync("show", "club")).Output, StringComparison.Ordinal);
    }

    // Before any command: they are made once, for the life of the process.
    [ModuleInitializer]
    internal static void Register() => TypeNames.Types = TypeRegistry.BuiltIn.With(new ScoresType());
}
