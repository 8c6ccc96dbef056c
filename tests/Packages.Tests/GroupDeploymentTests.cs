using static Hhs.Repository.Tests.Repository;

namespace Hhs.Packages.Tests;

/// <summary>The template's deploy/site.sh runs the scripts of the package Hhs.Hosting. The tests in Browser.Tests/Deployed cover those scripts.</summary>
[Collection(Packed.Collection)]
[Trait("Category", "Long")]
public sealed class GroupDeploymentTests(Packed packed)
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_new_project_uploads_the_packages_scripts_and_has_none_of_them_in_its_output()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the stubs are written for Linux");
        await packed.NewAsync("hhs-group", Project);
        packed.Outside.Write("stubs.sh", Stubs);

        string output = await packed.Outside.RunAsync("env", At(""), $"BASH_ENV={packed.Outside.At("stubs.sh")}", $"HOME={At("home")}",
            $"DOTNET={Outside.Dotnet}", $"OWN_HOME={Environment.GetEnvironmentVariable("HOME")}", "bash", "deploy/site.sh", "deploy", "root@127.0.0.1");

        Assert.Contains("The app runs at https://127.0.0.1", output, StringComparison.Ordinal);
        Assert.All(Scripts, file => Assert.Equal(Read($"deploy/group/{file}"), File.ReadAllText(At($"server/deploy/{file}"))));
        Assert.True(File.Exists(At("server/next/wwwroot/rules.json")));
        Assert.DoesNotContain(Directory.GetFiles(At("server/next"), "*", SearchOption.AllDirectories), file => Scripts.Contains(Path.GetFileName(file)));
    }

    private string At(string file) => packed.Outside.At($"{Project}/{file}");

    private const string Project = "Ann's choir";

    // The server only unpacks the upload. The app is published without .NET, which would have to be downloaded.
    private const string Stubs = """
        mkdir -p "$HOME/hhs-backups/127.0.0.1"
        touch "$HOME/hhs-backups/127.0.0.1/earlier.tar.gz"
        curl() { :; }
        ssh() {
          case $* in
            *uname*) echo x86_64 ;;
            *"tar -xzf"*) mkdir server && tar -xzf - -C server ;;
          esac
        }
        dotnet() {
          [ "$1" != publish ] || set -- publish "$2" --no-restore --output "${*: -1}"
          HOME=$OWN_HOME "$DOTNET" "$@"
        }
        """;

    private static readonly string[] Scripts = ["hhs-group.service", "nginx.conf", "server.sh", "site.sh"];
}
