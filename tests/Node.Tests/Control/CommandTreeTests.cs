namespace Hhs.Node.Tests.Control;

/// <summary>A node that carries out commands for years keeps nothing of them.</summary>
public sealed class CommandTreeTests
{
    [Fact]
    public async Task Repeated_commands_do_not_accumulate_as_parents_of_the_shared_options()
    {
        using var data = new DataFolder();
        for (int i = 0; i < 3; i++) await data.HhsAsync("list", "--json");
        Assert.Single(GlobalOptions.Data.Parents);
        Assert.Single(GlobalOptions.Json.Parents);
    }
}
