using System.Text.Json;
using System.Text.Json.Serialization;
using Avalonia.Controls;
using Avalonia.Input;
using Avalonia.Input.Platform;
using Avalonia.Interactivity;
using Avalonia.Threading;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Peer;

namespace Desktop;

record Todo(string Text, bool Done);

// The web's defaults write "text" and "done", as a page does.
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web), JsonSerializable(typeof(Todo))]
partial class AppJson : JsonSerializerContext;

sealed partial class TodoWindow : Window
{
    private readonly HhsPeer _hhs;
    private readonly IReplicatedList<Todo> _todos;

    public TodoWindow(HhsPeer hhs)
    {
        _hhs = hhs;
        _todos = hhs.List("todos", AppJson.Default.Todo, isPrivate: true);
        Rows = _todos.Live();   // on the UI thread, so the rows change there
        DataContext = this;
        InitializeComponent();

        var timer = new DispatcherTimer { Interval = TimeSpan.FromSeconds(1) };
        timer.Tick += (_, _) => ShowConnection();
        Opened += (_, _) => Run(async () =>
        {
            await Rows.Loaded;   // throws if another process has the folder
            ShowConnection();
            timer.Start();
        });
        Closed += (_, _) =>
        {
            timer.Stop();
            Rows.Dispose();
        };
    }

    public LiveList<Todo> Rows { get; }

    private void Add(object? sender, RoutedEventArgs e) => Run(async () =>
    {
        if (NewText.Text?.Trim() is not { Length: > 0 } text) return;
        NewText.Clear();   // at once, so that a second Enter adds nothing
        try
        {
            await _todos.AddAsync(new(text, Done: false));
        }
        catch
        {
            NewText.Text = $"{text} {NewText.Text}".TrimEnd();   // the user may have typed on
            throw;
        }
    });

    private void Tick(object? sender, RoutedEventArgs e)
    {
        bool done = ((CheckBox)sender!).IsChecked == true;
        Run(() => _todos.UpdateAsync(KeyOf(sender), todo => todo with { Done = done }));
    }

    private void Remove(object? sender, RoutedEventArgs e) => Run(() => _todos.RemoveAsync(KeyOf(sender)));

    private void Invite(object? sender, RoutedEventArgs e) => Run(async () =>
    {
        using var patience = new CancellationTokenSource(Patience);
        Invitation.Text = await _todos.InviteAsync(MemberRight.Write, cancel: patience.Token);
        if (Clipboard is { } clipboard) await clipboard.SetTextAsync(Invitation.Text);
        Message.Text = "Copied. The invitation lets one person in.";
    });

    private void Join(object? sender, RoutedEventArgs e) => Run(async () =>
    {
        using var patience = new CancellationTokenSource(Patience);
        string invitation = Invitation.Text ?? "";
        Message.Text = "Joining...";
        await _hhs.JoinAsync(invitation, patience.Token);              // waits until you are in, and refuses a used invitation
        await _todos.JoinWithItemsAsync(invitation, patience.Token);   // that list becomes "todos", and gets your items
        Invitation.Clear();
        Message.Text = "Joined.";
    });

    private void JoinOnEnter(object? sender, KeyEventArgs e) => OnEnter(e, Join);

    private void ShowPhrase(object? sender, RoutedEventArgs e) => Run(async () =>
    {
        string? words = await _hhs.Devices.WordsAsync();
        Message.Text = words is null ? "This device no longer has your recovery phrase." : $"Write down your recovery phrase: {words}";
        ForgetButton.IsVisible = words is not null;
    });

    // Until then, a thief of this device has the phrase, too.
    private void ForgetPhrase(object? sender, RoutedEventArgs e) => Run(async () =>
    {
        await _hhs.Devices.ForgetWordsAsync();
        Message.Text = "The phrase is deleted from this device.";
    });

    // If "todos" is still empty, it becomes the list of your other devices.
    private void Restore(object? sender, RoutedEventArgs e) => Run(async () =>
    {
        Message.Text = "Restoring...";
        await _hhs.Devices.AddAsync(Phrase.Text ?? "");
        Phrase.Clear();
        int count = (await _todos.ToListAsync()).Count;
        Message.Text = count > 0 ? "The phrase is accepted." : "No to-dos were found. If you had some, try again when you are online.";
    });

    private void RestoreOnEnter(object? sender, KeyEventArgs e) => OnEnter(e, Restore);

    // Sync runs by itself. This tells you whether it has finished, before you close the lid.
    private void Sync(object? sender, RoutedEventArgs e) => Run(async () =>
    {
        Message.Text = "Syncing...";
        Message.Text = await _hhs.SyncAsync(Patience) ? $"Synced at {DateTime.Now:t}." : "Not synced. Your changes are saved here.";
    });

    private void ShowConnection()
    {
        var peers = _hhs.Connections;
        string state = peers.Count == 0 ? "No relay" : peers.Any(peer => peer.IsConnected) ? "Online" : "Offline";
        Connection.Text = string.Join(": ", peers.Select(peer => peer.Trouble).OfType<string>().Take(1).Prepend(state));
    }

    // A refusal, such as that of a wrong invitation, has a message for people.
    private async void Run(Func<Task> action)
    {
        Message.Text = "";
        ForgetButton.IsVisible = false;   // it belongs to the message with the phrase
        try
        {
            await action();
        }
        catch (Exception refusal) when (refusal is HhsException or JournalException or ArgumentException)
        {
            Message.Text = refusal.Message;
        }
        catch (OperationCanceledException)
        {
            Message.Text = "No answer. Try again when you are online.";
        }
    }

    private static void OnEnter(KeyEventArgs e, Action<object?, RoutedEventArgs> press)
    {
        if (e.Key != Key.Enter) return;
        e.Handled = true;   // or the default button would add a to-do
        press(e.Source, e);
    }

    private static string KeyOf(object? control) => ((LiveItem<Todo>)((Control)control!).DataContext!).Key;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(25);
}
