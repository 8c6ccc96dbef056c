using System.Text.RegularExpressions;

namespace Hhs.Node.Tests;

/// <summary>samples/Association does what its README says.</summary>
public sealed partial class AssociationSampleTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_association_sample_prints_what_its_readme_shows()
    {
        string shown = Procedure.Read("samples/Association/README.md").Split("```text\n")[1].Split("```")[0];

        await using var sample = HhsProcess.StartProgram("Hhs.Samples.Association");
        string printed = await sample.Output.ReadToEndAsync(TestContext.Current.CancellationToken);

        Assert.Equal((0, ""), (await sample.EndAsync(), sample.Errors));
        Assert.Equal(Time().Replace(shown, "TIME"), Time().Replace(printed.ReplaceLineEndings("\n"), "TIME"));
    }

    [GeneratedRegex(@"\d{4}-\d\d-\d\d \d\d:\d\d:\d\dZ")]
    private static partial Regex Time();
}
