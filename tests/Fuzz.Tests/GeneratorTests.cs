using Hhs.Fuzz.Tests.Generator;

namespace Hhs.Fuzz.Tests;

public class GeneratorTests
{
    [Fact]
    [Trait("Category", "Long")]
    public void Signed_histories_of_hostile_members_break_no_law()
    {
        using var output = new StringWriter();
        int exitCode = SeedRunner.Run(output, count: 100, first: 0);
        Assert.True(exitCode == 0, $"{output}'bench generate-one SEED' prints a history");
    }
}
