/// <summary>Lets DOTNET_STARTUP_HOOKS load this assembly into the unchanged sample. The runtime requires this name, outside of any namespace.</summary>
internal static class StartupHook
{
    /// <summary>Ends the app with the test's process, which holds the other end of the standard input.</summary>
    public static void Initialize() => new Thread(() =>
    {
        Console.In.ReadToEnd();
        Environment.Exit(0);
    }) { IsBackground = true }.Start();
}
