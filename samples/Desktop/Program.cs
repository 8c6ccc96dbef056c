// A private to-do list in a window. Start it in this folder with: dotnet run -- FOLDER RELAY
using Avalonia;
using Avalonia.Controls.ApplicationLifetimes;
using Avalonia.Themes.Fluent;
using Hhs.Peer;

namespace Desktop;

static class Program
{
    [STAThread]
    static int Main(string[] args) => AppBuilder.Configure<App>().UsePlatformDetect().WithInterFont().StartWithClassicDesktopLifetime(args);
}

sealed class App : Application
{
    public override void Initialize() => Styles.Add(new FluentTheme());

    public override void OnFrameworkInitializationCompleted()
    {
        if (ApplicationLifetime is not IClassicDesktopStyleApplicationLifetime desktop) return;
        string[] args = desktop.Args ?? [];
        string folder = args.FirstOrDefault() ?? DefaultFolder();
        string user = args.Length == 0 ? Environment.UserName : new DirectoryInfo(folder).Name;
        var hhs = new HhsPeer { Folder = folder, Peers = [.. args.Skip(1)] };
        desktop.MainWindow = new TodoWindow(hhs) { Title = $"To-dos of {user}" };
        desktop.Exit += (_, _) => hhs.Dispose();
    }

    // Without Create, the path is empty if the folder does not exist yet, and the key would be stored in the working directory.
    private static string DefaultFolder() =>
        Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.Create), "hhs-todos");
}
