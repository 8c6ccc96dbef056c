namespace Hhs.Packages.Tests;

/// <summary>Code that is added to samples/Desktop. It works the window's controls by lines of standard input, and prints what they show.</summary>
internal static class DesktopRobot
{
    /// <summary>In the place of <c>UsePlatformDetect()</c>, so that the app needs no display.</summary>
    public const string Platform = "UseRobot()";

    public const string Source = """
        using Avalonia;
        using Avalonia.Controls;
        using Avalonia.Controls.ApplicationLifetimes;
        using Avalonia.Headless;
        using Avalonia.Input;
        using Avalonia.Threading;
        using Avalonia.VisualTree;

        namespace Desktop;

        static class Robot
        {
            static int _done;
            static string _shown = "";

            static TodoWindow Window => Application.Current!.ApplicationLifetime is IClassicDesktopStyleApplicationLifetime { MainWindow: TodoWindow window }
                ? window
                : throw new InvalidOperationException("the app has no window");

            public static AppBuilder UseRobot(this AppBuilder app) => app.UseHeadless(new()).AfterSetup(_ =>
            {
                var ui = Dispatcher.UIThread;
                DispatcherTimer.Run(Print, TimeSpan.FromMilliseconds(100));
                new Thread(() =>
                {
                    while (Console.ReadLine() is { } line) ui.Post(() => Do(line.Split(' ', 2)), DispatcherPriority.Background);
                }) { IsBackground = true }.Start();
            });

            static void Do(string[] words)
            {
                switch (words)
                {
                    case ["add", var text]: Window.NewText.Text = text; Press(Window.AddButton); break;
                    case ["join", var text]: Window.Invitation.Text = text; Press(Window.Invitation); break;
                    case ["restore", var text]: Window.Phrase.Text = text; Press(Window.Phrase); break;
                    case ["phrase"]: Press(Window.ShowButton); break;
                    case ["forget"]: Press(Window.ForgetButton); break;
                    case ["invite"]: Press(Window.InviteButton); break;
                    case ["sync"]: Press(Window.SyncButton); break;
                    case ["tick", var text]: Press(Row(text).FindDescendantOfType<CheckBox>()!); break;
                    case ["remove", var text]: Press(Row(text).FindDescendantOfType<Button>()!); break;
                    case ["select", var text]: Row(text).IsSelected = true; break;
                    case ["close"]: Window.Close(); break;
                    default: throw new ArgumentException(words[0]);
                }
                _done++;
            }

            static void Press(Control control)
            {
                control.Focus();
                Window.KeyPressQwerty(PhysicalKey.Enter, RawInputModifiers.None);
                Window.KeyReleaseQwerty(PhysicalKey.Enter, RawInputModifiers.None);
            }

            static bool Print()
            {
                var rows = Rows().Select(row => $"{(row.IsSelected ? ">" : "")}{(row.FindDescendantOfType<CheckBox>()!.IsChecked == true ? "x " : "")}{TextOf(row)}");
                string now = string.Join('|', "window", _done, string.Join(", ", rows), Window.Connection.Text, Window.Invitation.Text, Window.Message.Text);
                if (now != _shown) Console.WriteLine(_shown = now);
                return true;
            }

            static IEnumerable<ListBoxItem> Rows()
            {
                Window.UpdateLayout();
                return Window.List.GetRealizedContainers().Cast<ListBoxItem>().OrderBy(Window.List.IndexFromContainer);
            }

            static ListBoxItem Row(string text) => Rows().Single(row => TextOf(row) == text);

            static string? TextOf(ListBoxItem row) => ((TextBlock)row.FindDescendantOfType<CheckBox>()!.Content!).Text;
        }
        """;
}
